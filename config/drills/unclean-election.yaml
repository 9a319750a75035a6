# The one way to lose what was acknowledged with acks=all: min.insync.replicas 1, and an operator who asks for it.
name: unclean-election
promise: >
  An unclean election loses the records that only the lost leader had: the loss is real, limited to what the leader
  wrote alone, and counted.
cluster:
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
keeps: {replicas: none}
steps:
  - {at: 3s, do: kill, node: followers of orders-0, as: followers}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 1}
  - {at: 5s, do: await, until: acks}
  - {after: 1s, do: kill, node: leader of orders-0, as: leader}
  - {at: 8s, do: start, node: followers}
  - {at: 9s, do: await, until: no-leader, partition: orders-0}
  - {at: 10s, do: elect, partition: orders-0, type: unclean}
  - {at: 10s, do: await, until: new-leader, partition: orders-0}
  - {at: 13s, do: start, node: leader}
length: 17s
expect:
  # No more than what was written, 250 a second, from the followers' death on: 20 s leave room for two sessions of Kafka.
  lost: {least: 1, most: 5000}
  wrong-offset: any
  vanished: any
  unseen: any
  duplicated: any
  reordered: any
