# A new share group with default settings has got its first 100 records from broker 1, and has acknowledged none. Kafka has
# not stored where the group began, so the next leader lets it begin at the end of the log.
name: queue-first-records
promise: >
  A new share group gets its first records again if it loses their leader and its member before any acknowledgement.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  queues:
    - {name: jobs, assignment: [[1, 2, 3]]}
steps:
  - {at: 1s, do: kill, node: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 1s, do: start, node: 1}
length: 1s
expect-on-kafka:
  jobs-lost: {least: 1}
