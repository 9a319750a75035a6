name: secure-certificates-rotate
promise: >
  While the certificates of all nodes are replaced again and again, a killed leader and a killed active controller are
  replaced and return, and nothing acknowledged is lost.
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
  - {at: 1s, do: rotate-certificates}
  - {at: 4s, do: kill, node: leader of orders-0, as: victim}
  - {at: 4s, do: await, until: new-leader, partition: orders-0}
  - {after: 2s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: kill, node: active controller, for: 4s}
length: 25s
expect:
  unavailable-ms: {most: 10000}
