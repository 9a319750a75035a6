# The second kill shows that the new active controller does its work.
name: controller-killed
promise: >
  The loss of the active controller affects no partition; the next one takes over, and moves leadership when a broker
  is lost.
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
  - {at: 3s, do: kill, node: active controller, as: controller}
  - {at: 6s, do: kill, node: leader of orders-0, as: broker}
  - {at: 6s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: start, node: controller}
  - {at: 10s, do: start, node: broker}
length: 14s
expect:
  take-overs: {least: 1}
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
