# Clients and controllers reach the leader; the other brokers do not.
name: leader-cut-from-followers
promise: >
  A leader whose followers cannot reach it removes them from the ISR and stops acknowledging, because
  min.insync.replicas is not met; when the network works again they catch up, and nothing is lost, not even with
  acks=1.
cluster:
  settings:
    broker: {replica.lag.time.max.ms: 3000}
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: unplug, node: leader of orders-0, from: other-brokers, as: cut}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 1, within: 20s}
  - {after: 5s, do: plug, node: cut}
  - {at: 10s, do: await, until: full-isr}
length: 15s
expect:
  acks-one-lost: 0
  unavailable-ms: {least: 2500, most: 40000}
expect-on-kafka:
  acks-one-lost: 0
  unavailable-ms: {least: 2500, most: 40000}
