# Broker 3 leads nothing. Its directory is behind FUSE; root is needed, and Python with fusepy. The first 30 s warm up
# clients and brokers. The bounds leave room for a busy machine.
name: slow-disk-follower
promise: >
  A follower whose disk needs 0.4 s for each write and sync leaves the ISR within seconds and returns when it
  is fast again: acks are late only until it has left, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: slow-disk, node: 3, delay: 400ms, for: 16s}
  - {at: 47s, do: await, until: explained, cause: "waiting for broker 3*broker 3: *broker-3 took"}
length: 48s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 3000}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 50}
  p99-late-us: {least: 50000}
