name: secure-acls-change
promise: >
  ACLs can change under load: a connected consumer gains and loses its right each time, no leader or ISR changes, the
  other clients continue, and nothing is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: change-acls, topic: orders}
  # The changes go on until the last step. The step above first creates a user, which is slow on a busy machine.
  - {after: 15s, do: await, until: acks}
length: 15s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
