# The worst moment for a loss: first only the replication between the sites fails, so that the ISRs shrink to east. Then
# east is destroyed.
name: leading-site-destroyed
promise: >
  An ISR that has shrunk to one site commits nothing while the other site is live. So the loss of the leaders' site, with
  its disks, loses no acknowledged record, offset or commit, and the other site takes over.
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
      preferred.leader.racks: east
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
      replica.lag.time.max.ms: 3000
  topics:
    - {name: orders, assignment: [[1, 2, 3, 4], [2, 1, 4, 3]]}
    - {name: invoices, assignment: [[1, 2, 4, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: activate, node: 101}
  - {after: 2s, do: await, until: commits}
  - {after: 1s, do: unplug, node: [1, 2], from: rack west}
  - {after: 0s, do: await, until: isr-size, partition: orders-0, size: 2}
  - {after: 3s, do: unplug, node: rack east, from: all}
  - {after: 0s, do: kill, node: rack east}
  - {after: 0s, do: await, until: acks, within: 120s}
  - {after: 0s, do: await, until: commits, within: 120s}
  - {after: 0s, do: wipe, node: rack east}
  - {after: 0s, do: plug, node: rack east}
  - {after: 0s, do: start, node: rack east}
  - {after: 0s, do: await, until: full-isr, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 1, most: 15000}
  forecast-missed: 0
