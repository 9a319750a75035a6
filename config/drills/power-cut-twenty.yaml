# It needs root, loop devices and xfs_io.
name: power-cut-twenty
promise: >
  Twenty losses of all power take no record, offset, transaction or acknowledgement of a queue. No election is unclean,
  and the health check has nothing to say.
cluster:
  # With 50 partitions in each internal topic, nearly all would stay empty, and only prolong the twenty starts.
  settings:
    broker:
      offsets.topic.num.partitions: 3
      transaction.state.log.num.partitions: 3
      share.coordinator.state.topic.num.partitions: 3
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: group, members: 2, checks-commits: true}
    - {name: worker, queue: orders}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  # Each cut meets clients that are at work again, and the files that the recovery has just written.
  - repeat: 20
    steps:
      - {after: 500ms, do: cut-power, node: all nodes}
      - {after: 0s, do: start, node: all nodes}
      - {after: 0s, do: await, until: acks}
      - {after: 0s, do: await, until: commits}
length: 1s
expect:
  unclean-elections: 0
  health-lines: 0
