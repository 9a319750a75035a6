# Maven fetches this Kafka. It has no authorizer, so a limit on the size of batches fences it.
name: move-in-3-9
promise: >
  Kafka 3.9 is copied under load with equal offsets. The switch takes seconds, and an exactly-once loop goes on where it
  has stopped.
source: {kafka: "3.9", ballast-mb: 100, ballast-partitions: 1000, groups: 500}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 0s, do: verify-mirror}
  - {after: 0s, do: switch, producers: paused}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  switch-ms: {most: 5000}
  resets: 0
