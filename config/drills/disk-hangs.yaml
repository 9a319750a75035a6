# The first disk of broker 1 is behind FUSE; root is needed, and Python with fusepy. The sync that hangs is that
# of the next checkpoint.
name: disk-hangs
promise: >
  If the syncs of a disk hang, its leaders move at most 2 s after log.dir.failure.timeout.ms, and the broker's other
  partitions keep theirs.
cluster:
  controllers: 1
  directories: {1: 2}
  settings:
    broker: {log.dir.failure.timeout.ms: 3000, replica.high.watermark.checkpoint.interval.ms: 500}
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]]}
    - {name: others, assignment: [[1, 2, 3], [3, 1, 2]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 25}
  consumers:
    - {name: reader}
steps:
  - {after: 0s, do: move-logs, node: 1, topic: orders, disk: 1}
  - {after: 0s, do: move-logs, node: 1, topic: others, disk: 2}
  - {after: 0s, do: await, until: logs-moved}
  - {after: 3s, do: hang-disk, node: 1, disk: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: acks}
  - {after: 4s, do: return-disk, node: 1}
  - {after: 0s, do: await, until: full-isr}
length: 5s
expect:
  lost: 0
  died: 0
  leader-move-ms: {most: 5000}
  others-0: {changes: 0}
  others-1: {changes: 0}
