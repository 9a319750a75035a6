# Two brokers and a controller lose all their cables at once. Their processes keep running.
name: switch-dies
promise: >
  If a switch dies and takes two of three brokers and a controller with it for 20 s, partitions that need two replicas
  refuse acks=all, a partition that needs one continues, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
    - {name: clicks, configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
  consumers:
    - {name: reader}
steps:
  - {at: 5s, do: unplug, node: [1, 2, 101], from: all, for: 20s}
length: 28s
expect:
  orders-0: {unavailable-ms: {least: 15000}}
  orders-1: {unavailable-ms: {least: 15000}}
  # Less than the 20 s of the fault: the partition has recovered without the switch.
  clicks-0: {unavailable-ms: {most: 19000}}
# Kafka's changes are seen through any broker, and one that was cut off reports its last known state when it returns.
expect-on-kafka:
  unexplained: any
  clicks-0: {unavailable-ms: any}
