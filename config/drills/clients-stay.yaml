# No client is restarted: Kafka's addresses begin to answer as Tidemark, as after a change in DNS or a load balancer.
name: clients-stay
promise: >
  Idempotent producers, a consumer and groups of both protocols go on. None hangs, skips a record or begins anew.
source: {kafka: "4.4", ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 3}
workload:
  producers:
    - {name: steady, acks: all, rate: 20, default-timeouts: true}
  consumers:
    - {name: alone}
    - {name: classic, members: 1}
    - {name: modern, members: 1, new-protocol: true}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 2s, do: switch, producers: paused}
  - {after: 0s, do: await, until: acks}
length: 20s
expect:
  resets: 0
  given-up: 0
