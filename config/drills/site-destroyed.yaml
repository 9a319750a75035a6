# West falls silent, as in a fire, and comes back with empty disks. Meanwhile east collects a backlog for it.
name: site-destroyed
promise: >
  If one of two sites is destroyed with its disks, nothing acknowledged is lost, and the other accepts writes after the
  waiver's time, without an operator. The rebuilt site copies everything, and protects the records again.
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
steps:
  - {at: 0s, do: activate, node: 102}
  - {after: 2s, do: await, until: commits}
  - {after: 1s, do: unplug, node: rack west, from: all}
  - {after: 0s, do: kill, node: rack west}
  - {after: 0s, do: await, until: acks, within: 120s}
  - {after: 0s, do: await, until: commits, within: 120s}
  - {after: 0s, do: wipe, node: rack west}
  - {after: 0s, do: ballast, mb: 40}
  - {after: 0s, do: plug, node: rack west}
  - {after: 0s, do: start, node: rack west}
  - {after: 0s, do: await, until: full-isr, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 10000, most: 15000}
  forecast-missed: 0
