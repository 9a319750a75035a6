# Running clients would create the topic again, and the drill follows the records of one topic only.
name: topic-restored
promise: >
  A topic that is deleted under load comes back with every acknowledged record, although its leader is killed meanwhile;
  its producers and groups go on.
cluster:
  settings:
    broker: {auto.create.topics.enable: false}
  topics:
    - {name: orders, partitions: 3, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 4s, do: note, node: leader of orders-0, as: victim}
  - {at: 5s, do: delete-topic, topic: orders}
  - {at: 6s, do: kill, node: victim}
  - {at: 9s, do: restore-topic, topic: orders}
  - {at: 9s, do: await, until: acks}
  - {after: 1s, do: start, node: victim}
length: 18s
expect:
  unavailable-ms: {least: 3000, most: 12000}
