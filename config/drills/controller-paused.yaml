# Its connections stay open: who waits for an answer on them is silent towards the next active controller, too.
name: controller-paused
promise: >
  If the active controller is paused, another one takes over before any broker's session expires: no leader or ISR
  changes, acks continue, and the old controller follows when it resumes.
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
  - {at: 3s, do: pause, node: active controller, for: 6s}
  - {after: 9s, do: pause, node: active controller, for: 6s}
length: 22s
expect:
  changes: 0
  take-overs: {least: 2}
  unavailable-ms: {most: 5000}
