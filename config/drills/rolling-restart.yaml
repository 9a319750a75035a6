name: rolling-restart
promise: >
  Restarting the brokers one after the other, with a clean shutdown each, loses no record and interrupts each
  partition only for a moment.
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
  - {at: 3s, do: roll, node: all brokers}
length: 16s
expect:
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 10000}
