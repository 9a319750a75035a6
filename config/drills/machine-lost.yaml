# A machine that holds a leader and the active controller: whoever would notice the loss of the one is gone with it.
name: machine-lost
promise: >
  If a leader and the active controller die at the same moment, the next controller notices both losses: another
  replica becomes leader within seconds, and nothing acknowledged is lost.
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
  - {at: 3s, do: kill, node: [active controller, leader of orders-0], as: machine}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 8s, do: start, node: machine}
length: 14s
expect:
  take-overs: {least: 1}
  unavailable-ms: {most: 12000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
