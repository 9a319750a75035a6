# The kill hits a copy of the ballast, whose replicas are compared in the end. Then a leader under load moves.
name: disk-move-killed
promise: >
  A broker that is killed while it moves logs between its disks finishes the moves after its start. A move pauses a
  partition for under 100 ms, and nothing is lost.
cluster:
  controllers: 1
  directories: {1: 2}
  settings:
    broker: {replica.alter.log.dirs.io.max.bytes.per.second: 4000000}
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 25}
  consumers:
    - {name: reader}
steps:
  - {after: 1s, do: ballast, mb: 90}
  - {after: 0s, do: move-logs, node: 1, disk: 2}
  - {after: 2s, do: await, until: log-copying}
  - {after: 0s, do: kill, node: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: start, node: 1}
  - {after: 0s, do: await, until: logs-moved}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: elect, partition: orders-0, type: preferred}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: move-logs, node: 1, topic: orders, disk: 1}
  - {after: 0s, do: await, until: logs-moved}
length: 5s
expect:
  lost: 0
  died: 0
  move-pause-ms: {most: 99}
