# Two hours back at once in the middle; the third jump makes the clock right again. libfaketime is needed.
name: clock-jump
promise: >
  If a leader's wall clock jumps by an hour, forward and backward, no leader or ISR changes, acks continue, and
  nothing is lost.
cluster:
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
  - {at: 3s, do: jump-clock, node: leader of orders-0, by: 3600s, as: jumping}
  - {at: 6s, do: jump-clock, node: jumping, by: -7200s}
  - {at: 9s, do: restore-clock, node: jumping}
length: 13s
# Kafka reckons with the wall clock how long ago a follower had caught up: a check that falls between a jump forward and the
# follower's next fetch finds an hour of lag, and the ISR shrinks until that fetch. It need not fall there. Nothing acknowledged
# may be lost either way.
expect-on-kafka:
  changes: any
  unexplained: any
  unavailable-ms: any
expect:
  changes: 0
  unavailable-ms: {most: 5000}
