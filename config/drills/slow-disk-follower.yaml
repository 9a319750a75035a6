# Broker 3 leads nothing. Its directory is behind FUSE; root is needed, and Python with fusepy. The first 30 s warm up
# clients and brokers. The bounds leave room for a busy machine.
name: slow-disk-follower
promise: >
  A follower whose disk needs 0.4 s for each write and sync leaves the ISR at once and returns when it
  is fast again: acks are late once, and nothing is lost.
cluster:
  # FUSE alone delays a write by more than the default of 100 ms now and then.
  settings:
    broker: {replica.slow.time.min.ms: 300}
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: slow-disk, node: 3, delay: 400ms, for: 12s}
length: 44s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 800}
  p99-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 50}
  p99-us: {least: 50000}
