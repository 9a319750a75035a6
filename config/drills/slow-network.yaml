# Broker 3 leads nothing. The first 30 s warm up clients and brokers. The bounds leave room for a busy machine.
name: slow-network
promise: >
  A follower whose packets are delayed by 50 ms leaves the ISR within seconds and returns when it is fast again: acks
  are late only until it has left, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: impair, node: 3, from: brokers, delay: 50ms, for: 16s}
length: 48s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 600}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 50}
  p99-late-us: {least: 50000}
