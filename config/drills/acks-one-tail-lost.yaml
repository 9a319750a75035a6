# What the harness must find, on any system: acks=1 promises nothing when the leader dies. The session outlasts
# the pause, so that the followers are still in the ISR then.
name: acks-one-tail-lost
promise: >
  If a leader dies while its followers are paused, records acknowledged with acks=1 are lost with it; records
  acknowledged with acks=all are not.
cluster:
  settings:
    all: {broker.session.timeout.ms: 8000}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: hasty, acks: 1, rate: 200}
  consumers:
    - {name: reader}
keeps: {replicas: none}
steps:
  - {at: 3s, do: note, node: leader of orders-0, as: leader}
  - {at: 3s, do: pause, node: followers of orders-0, as: followers}
  - {after: 2s, do: kill, node: leader}
  - {at: 5s, do: resume, node: followers}
  - {at: 5s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: start, node: leader}
length: 14s
expect:
  acks-one-lost: {least: 1}
