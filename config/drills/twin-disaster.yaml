# The link fails first, so the source dies with acknowledged records that its twin lacks.
name: twin-disaster
promise: >
  A forced switch makes the twin writable within two seconds. When the source rejoins, it sets aside exactly the records
  that the twin lacks.
source: {ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 3}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 2s, do: cut-link}
  - {after: 2s, do: kill-source}
  - {after: 0s, do: force-switch}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: rejoin}
  - {after: 0s, do: verify-mirror}
length: 20s
expect:
  switch-ms: {most: 2000}
  lost: {least: 1}
  vanished: any
  set-aside: {least: 1}
  unsaved: 0
  resets: 0
