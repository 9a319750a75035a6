# The clients reach both sites all the time. The controller in the third place hears both too.
name: sites-cut-apart
promise: >
  If the link between two sites fails in both directions or in one, or flaps, only the site of the active controller
  commits. The other returns by itself, and nothing acknowledged is lost.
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
  - {at: 0s, do: activate, node: 103}
  - {after: 0s, do: await, until: handed-over, within: 70s}
  - {after: 0s, do: await, until: commits}
  - {after: 1s, do: unplug, node: rack west, from: rack east}
  - {after: 3s, do: await, until: acks, within: 120s}
  - {after: 2s, do: plug, node: rack west}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits}
  - {after: 1s, do: cut, node: rack west, from: rack east, way: in}
  - {after: 3s, do: await, until: acks, within: 120s}
  - {after: 2s, do: plug, node: rack west}
  - {after: 0s, do: await, until: full-isr}
  # The link flaps: for less than a session, for more, and for less than the waiver's time.
  - {after: 1s, do: unplug, node: rack west, from: rack east, for: 1s}
  - {after: 3s, do: unplug, node: rack west, from: rack east, for: 4s}
  - {after: 5s, do: unplug, node: rack west, from: rack east, for: 8s}
  - {after: 9s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 10000, most: 15000}
  forecast-missed: 0
