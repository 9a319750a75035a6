# More is lost than TCP can bear: the follower lags longer than it may.
name: follower-network-failing
promise: >
  A follower whose network loses most packets leaves the ISR after replica.lag.time.max.ms, acks continue with the
  remaining replicas, and it returns to the ISR when the network works again.
cluster:
  settings:
    broker: {replica.lag.time.max.ms: 1500, replica.slow.time.min.ms: 0}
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
  - {at: 3s, do: impair, node: follower of orders-0, from: brokers, delay: 200ms, loss: 70, as: failing}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2, within: 20s}
  - {at: 10s, do: plug, node: failing}
length: 14s
expect:
  unavailable-ms: {most: 8000}
