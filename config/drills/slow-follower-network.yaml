# A tenth of a second for a round trip, and two frames of a hundred lost, is no reason for Kafka to shrink an ISR.
name: slow-follower-network
promise: >
  With replica.slow.time.min.ms=0, a follower on a slow network that keeps within replica.lag.time.max.ms stays in
  the ISR: acks wait for it, no leader or ISR changes, and nothing is lost.
cluster:
  settings:
    broker: {replica.slow.time.min.ms: 0}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: impair, node: follower of orders-0, from: brokers, delay: 50ms, loss: 2, as: slow}
  - {at: 10s, do: plug, node: slow}
length: 13s
expect:
  changes: 0
  unavailable-ms: {most: 6000}
