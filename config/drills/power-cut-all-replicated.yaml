# It needs root, loop devices and xfs_io.
name: power-cut-all-replicated
promise: >
  With log.durability=replicated, a cluster recovers by itself if all machines lose power at once. No record is lost
  that was acknowledged more than 5 s before the cut, and none of a topic with flush.messages=1. The health check names
  all records that are lost.
cluster:
  settings:
    broker: {log.durability: replicated}
  topics:
    - {name: orders, partitions: 2, configs: {flush.messages: 1}}
    - {name: invoices, partitions: 2}
    - {name: shipments}
    - {name: moved}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  # The controllers confirm this change a moment before the cut, and must have it afterwards.
  - {at: 10s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: all nodes, as: machines, may-lose: 5s}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  lost-unnamed: 0
  # Consumers have read the records that are lost.
  vanished: any
  orders-0: {lost-in-cut: 0, vanished: 0}
  orders-1: {lost-in-cut: 0, vanished: 0}
expect-on-kafka:
  lost-unnamed: any
