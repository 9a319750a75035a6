# Broker 3 leads nothing, and its pauses are too short for a fencing. The first 30 s warm up clients and brokers. The
# bounds leave room for a busy machine.
name: stuttering-follower
promise: >
  A follower that stands still for one second in two leaves the ISR in its second stall and returns when it is fast
  again: acks are late twice, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {at: 43s, do: await, until: explained, cause: "waiting for broker 3*got no processor"}
length: 44s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 1500}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 900}
  p99-late-us: {least: 800000}
