# Whoever counts sessions by the wall clock would fence every broker.
name: controller-clock-jump
promise: >
  If the active controller's wall clock jumps by an hour, forward and backward, no session expires: no leader or ISR
  changes, acks continue, and nothing is lost.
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
  - {at: 3s, do: jump-clock, node: active controller, by: 3600s, as: jumping}
  - {at: 6s, do: jump-clock, node: jumping, by: -7200s}
  - {at: 9s, do: restore-clock, node: jumping}
length: 13s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
