# A machine has a broker and a controller.
# It needs root, loop devices and xfs_io.
name: power-cut-one
promise: >
  If one machine loses power, the others take over. Nothing acknowledged is lost, and transactions stay whole.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
steps:
  - {at: 3s, do: cut-power, node: [leader of orders-0, active controller], as: machine}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: await, until: full-isr}
  # The coordinator of an open transaction loses power, and returns at once.
  - {after: 1s, do: hold-transaction, processor: billing}
  - {after: 0s, do: cut-power, node: [coordinator of billing, active controller], as: machine}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: commit-transaction, processor: billing}
length: 15s
expect:
  take-overs: {least: 2}
  loss-notices: 0
expect-on-kafka:
  loss-notices: any
