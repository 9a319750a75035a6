# Two of three machines lose power. They have all replicas of shipments.
# It needs root, loop devices and xfs_io.
name: power-cut-majority-replicated
promise: >
  With log.durability=replicated, a cluster recovers by itself if a majority of the machines loses power at once. Only
  partitions with no other replica lose records, and none that was acknowledged more than 5 s before the cut.
cluster:
  settings:
    broker: {log.durability: replicated}
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments, assignment: [[1, 2], [2, 1]]}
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
  - {after: 0s, do: cut-power, node: [1, 2, 101, 102], as: machines, may-lose: 5s}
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
  invoices-0: {lost-in-cut: 0, vanished: 0}
  invoices-1: {lost-in-cut: 0, vanished: 0}
  moved-0: {lost-in-cut: 0, vanished: 0}
expect-on-kafka:
  lost-unnamed: any
