# The leader of a partition is killed, and started again some seconds later.
name: leader-killed
promise: >
  If the leader of a partition is killed, another replica becomes leader within seconds and every acknowledged record
  is there, once and in order.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 7s, do: start, node: victim}
length: 12s
expect:
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 20000}
