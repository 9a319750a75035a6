# Broker 1 leads orders-0. Its directory is behind FUSE; root is needed, and Python with fusepy. The first 30 s warm
# up clients and brokers. The bounds leave room for a busy machine.
name: slow-disk-leader
promise: >
  A leader whose disk needs 0.4 s for each write and sync hands over to a fast replica within seconds,
  and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: slow-disk, node: 1, delay: 400ms, for: 12s}
  - {at: 43s, do: await, until: explained, cause: "broker 1: *broker-1 took"}
length: 44s
expect:
  changes: {least: 4}
  unavailable-ms: {most: 15000}
expect-on-kafka:
  changes: 0
