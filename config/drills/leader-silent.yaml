# The pause is long enough to show whether a client leaves the broker, which Kafka's clients do only after 30 s by default.
name: leader-silent
promise: >
  If a leader is silent for 20 s, clients with short timeouts go on with the next one within seconds, and nothing
  acknowledged is lost.
cluster:
  topics:
    - {name: orders, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
steps:
  - {at: 3s, do: pause, node: leader of orders-0, for: 20s}
length: 25s
expect:
  unavailable-ms: {most: 10000}
# Kafka's changes are seen through its brokers, and the resumed one reports its old leaders, as in leader-paused.
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 25000}
