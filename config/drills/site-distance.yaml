# Both topics have the same leader. One has its replicas in east, and the other in both sites.
name: site-distance
promise: >
  A distance of 40 ms changes no leader or ISR. It adds at most 1.2 round trips to the median write.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: near, assignment: [[1, 2]], configs: {min.insync.racks: 1}}
    - {name: far, assignment: [[1, 2, 3, 4]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 10, default-timeouts: true}
steps:
  - {at: 1s, do: await, until: acks}
length: 30s
expect:
  changes: 0
  distance-percent: {least: 80, most: 120}
