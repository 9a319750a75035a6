name: topic-replaced
promise: >
  A topic of 1,000 partitions is replaced from a backup beside the load: no client sees a part of it, and no leader or
  ISR of the other topic changes.
cluster:
  topics:
    - {name: orders, partitions: 3}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 0s, do: ballast, mb: 100, partitions: 1000}
  - {after: 0s, do: back-up}
  - {after: 0s, do: replace-ballast}
length: 10s
expect:
  changes: 0
