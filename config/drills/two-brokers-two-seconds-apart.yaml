name: two-brokers-two-seconds-apart
promise: >
  If two of three brokers are killed two seconds apart, acks stop while min.insync.replicas is not met, and nothing
  acknowledged is lost when they return.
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
  - {at: 3s, do: kill, node: leader of orders-0, as: first}
  - {after: 2s, do: kill, node: leader of orders-1, as: second}
  - {after: 4s, do: start, node: second}
  - {at: 9s, do: start, node: first}
length: 14s
expect:
  unavailable-ms: {least: 2000, most: 60000}
