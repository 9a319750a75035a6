# The first disk of broker 1 is behind FUSE; root is needed, and Python with fusepy.
name: disk-freezes
promise: >
  If the appends to a disk hang, all leaders of its broker move within 2 s, and a producer with Kafka's default
  timeouts writes on within 3 s. The broker returns with the disk, and nothing is lost.
cluster:
  controllers: 1
  directories: {1: 2}
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]]}
    - {name: others, assignment: [[1, 2, 3], [3, 1, 2]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 25, default-timeouts: true}
  consumers:
    - {name: reader}
steps:
  - {after: 0s, do: move-logs, node: 1, topic: orders, disk: 1}
  - {after: 0s, do: move-logs, node: 1, topic: others, disk: 2}
  - {after: 0s, do: await, until: logs-moved}
  - {after: 3s, do: freeze-disk, node: 1, disk: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: new-leader, partition: others-0}
  - {after: 4s, do: return-disk, node: 1}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: acks}
length: 5s
expect:
  lost: 0
  died: 0
  leader-move-ms: {most: 2000}
  unavailable-ms: {most: 3000}
