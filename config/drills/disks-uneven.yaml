# Broker 1 has two small disks; root is needed to mount them. A broker relieves only a disk above 70 %, so the ballast
# and the journal fill both by half. With more, the disks would be within 15 points before any move.
name: disks-uneven
promise: >
  A broker evens out its disks by itself to within 15 points. A move pauses a partition for under 100 ms, and no leader
  or ISR changes.
cluster:
  controllers: 1
  directories: {1: 2}
  disks: {1: 128}
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 25}
  consumers:
    - {name: reader}
steps:
  - {after: 1s, do: ballast, mb: 106}
  - {after: 0s, do: crowd-disk, node: 1, disk: 1, percent: 90}
  - {after: 0s, do: await, until: disks-even}
length: 5s
expect:
  lost: 0
  died: 0
  changes: 0
  disk-gap: {most: 15}
  move-pause-ms: {most: 99}
