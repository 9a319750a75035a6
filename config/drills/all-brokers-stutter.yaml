# Each leader sees only its own pauses, because its followers stand still at the same time. The pauses are too short for a
# fencing. The first 30 s warm up clients and brokers.
name: all-brokers-stutter
promise: >
  If all brokers stand still together for one second in two, no leader hands its partition over, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1], [3, 1, 2]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
keeps: {replicas: none}
steps:
  - {at: 30s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
  - {after: 2s, do: pause, node: all brokers, for: 1s}
length: 48s
expect:
  changes: 0
