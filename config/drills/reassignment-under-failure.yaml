name: reassignment-under-failure
promise: >
  A partition moves to other brokers although its leader is killed during the move; it stays available and nothing is
  lost.
cluster:
  brokers: 3
  topics:
    - {name: orders, assignment: [[1, 2]], configs: {min.insync.replicas: 1}}
    - {name: beside, assignment: [[2, 3, 1]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: pause, node: 3, as: target}
  - {at: 2s, do: reassign, partition: orders-0, to: [3, 2]}
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 5s, do: resume, node: target}
  - {at: 5s, do: await, until: acks}
  - {at: 8s, do: start, node: victim}
  - {at: 8s, do: await, until: moved, partition: orders-0, within: 30s}
length: 15s
expect:
  unavailable-ms: {most: 15000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
