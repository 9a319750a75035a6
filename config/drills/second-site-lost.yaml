# East commits alone during a waiver. West comes back just after east has failed, and lacks these records.
name: second-site-lost
promise: >
  If the remaining site fails during a waiver, its partitions wait for it. No stale replica of the other site is elected,
  and nothing acknowledged is lost.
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
    - {name: orders, assignment: [[1, 3, 2, 4], [3, 1, 4, 2]]}
    - {name: invoices, assignment: [[2, 4, 1, 3], [4, 2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 2s, do: await, until: commits}
  - {after: 1s, do: kill, node: rack west}
  - {after: 3s, do: await, until: acks}
  - {after: 0s, do: await, until: commits}
  - {after: 2s, do: kill, node: rack east}
  - {after: 0s, do: start, node: rack west}
  - {after: 0s, do: await, until: no-leader, partition: orders-0}
  # Longer than the waiver's time.
  - {after: 12s, do: await, until: no-leader, partition: orders-1, within: 5s}
  - {after: 0s, do: start, node: rack east}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits, within: 120s}
length: 30s
expect:
  forecast-missed: 0
