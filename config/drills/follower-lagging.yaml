# The session is longer than the lag that is allowed, so that the leader has to find out.
name: follower-lagging
promise: >
  A follower that cannot keep up leaves the ISR after replica.lag.time.max.ms, acks continue with the remaining
  replicas, and it returns to the ISR when it has caught up.
cluster:
  settings:
    all: {broker.session.timeout.ms: 30000}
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
  - {at: 3s, do: pause, node: follower of orders-0, as: slow}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2, within: 30s}
  - {at: 7s, do: resume, node: slow}
length: 12s
expect:
  unavailable-ms: {most: 10000}
