# Two of three machines lose power. They have all replicas of shipments.
# It needs root, loop devices and xfs_io.
name: power-cut-majority
promise: >
  A majority of the machines can lose power at once: the cluster recovers by itself, nothing acknowledged is lost, and
  transactions stay whole.
cluster:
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
    - {name: group, members: 2, checks-commits: true}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  # The controllers confirm this change a moment before the cut, and must have it afterwards.
  - {at: 4s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: [1, 2, 101, 102], as: machines}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
length: 15s
expect:
  loss-notices: 0
  unclean-elections: 0
expect-on-kafka:
  loss-notices: any
