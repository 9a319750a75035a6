# The longest distance that Tidemark supports with its default timeouts.
name: sites-calm
promise: >
  With a round trip of 100 ms between the sites, ten calm minutes see no election, no fence and no shrink of an ISR.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 100ms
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
steps:
  - {at: 1s, do: await, until: commits}
length: 600s
expect:
  changes: 0
  take-overs: 0
