---
name: acks-one-tail-lost
promise: >
  Records acknowledged with acks=1 while the followers stand still are gone with their leader; those with acks=all are not.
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
  - {at: 5s, do: kill, node: leader}
  - {at: 5s, do: resume, node: followers}
  - {at: 5s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: start, node: leader}
length: 14s
expect:
  acks-one-lost: {least: 1}
---
name: all-down-clean
promise: >
  When all brokers are stopped in order and started again, each partition goes on where it stood.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
keeps: {replicas: none}
steps:
  - {at: 3s, do: stop, node: all brokers}
  - {at: 5s, do: start, node: all brokers}
length: 12s
---
name: all-down-unclean
promise: >
  When every process of the cluster is killed at the same moment, controllers too, the cluster comes up again by itself and
  every acknowledged record is there.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 3s, do: kill, node: all nodes}
  - {at: 5s, do: start, node: all nodes}
length: 14s
---
name: broker-replaced
promise: >
  A broker that comes back with an empty disk leads nothing until it has copied everything, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 5s, do: wipe, node: victim}
  - {at: 6s, do: start, node: victim}
length: 13s
---
name: clock-jump
promise: >
  When a leader's wall clock jumps by an hour, forward and backward, nobody notices: no leader or ISR changes, acks go on,
  and nothing is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: jump-clock, node: leader of orders-0, by: 3600s, as: jumping}
  - {at: 6s, do: jump-clock, node: jumping, by: -7200s}
  - {at: 9s, do: restore-clock, node: jumping}
length: 13s
expect-on-kafka:
  changes: any
  unexplained: any
  unavailable-ms: any
expect:
  changes: 0
  unavailable-ms: {most: 3000}
---
name: controller-clock-jump
promise: >
  When the acting controller's wall clock jumps by an hour, forward and backward, no session ends: no leader or ISR
  changes, acks go on, and nothing is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: jump-clock, node: acting controller, by: 3600s, as: jumping}
  - {at: 6s, do: jump-clock, node: jumping, by: -7200s}
  - {at: 9s, do: restore-clock, node: jumping}
length: 13s
expect:
  changes: 0
  unavailable-ms: {most: 3000}
---
name: controller-killed
promise: >
  Loss of the acting controller touches no partition; the next one takes over, and moves leadership when a broker is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: acting controller, as: controller}
  - {at: 6s, do: kill, node: leader of orders-0, as: broker}
  - {at: 6s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: start, node: controller}
  - {at: 10s, do: start, node: broker}
length: 14s
expect:
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: controller-paused
promise: >
  When the acting controller stands still, another one takes over before any session of a broker ends: no leader or ISR
  changes, acks go on, and when it wakes up it follows.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: pause, node: acting controller, as: zombie}
  - {at: 9s, do: resume, node: zombie}
  - {at: 12s, do: pause, node: acting controller, as: next}
  - {at: 18s, do: resume, node: next}
length: 22s
expect:
  changes: 0
  unavailable-ms: {most: 3000}
---
name: disk-full
promise: >
  A broker whose disk is full acknowledges nothing that it has not stored; others take over, and it comes back when there is
  room again.
cluster:
  disks: {1: 256}
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: fill-disk, node: 1}
  - {at: 3s, do: await, until: new-leader, partition: orders-0, within: 30s}
  - {at: 9s, do: free-disk, node: 1}
length: 15s
expect:
  died: 1
---
name: epoch-file-lost
promise: >
  A broker whose leader-epoch-checkpoint is gone or damaged rebuilds it from the log and diverges from nobody.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: kill, node: leader of orders-0, as: first}
  - {at: 2s, do: await, until: new-leader, partition: orders-0}
  - {at: 4s, do: delete-file, node: first, file: orders-0/leader-epoch-checkpoint}
  - {at: 4s, do: start, node: first}
  - {at: 4s, do: await, until: full-isr}
  - {at: 6s, do: stop, node: leader of orders-0, as: second}
  - {at: 7s, do: corrupt-file, node: second, file: orders-0/leader-epoch-checkpoint}
  - {at: 7s, do: start, node: second}
  - {at: 7s, do: await, until: full-isr}
  - {at: 9s, do: kill, node: leader of orders-0, as: third}
  - {at: 9s, do: await, until: new-leader, partition: orders-0}
  - {at: 10s, do: start, node: third}
length: 15s
---
name: follower-lagging
promise: >
  A follower that does not keep up leaves the ISR after replica.lag.time.max.ms, acks go on with those that are left, and it
  is back in the ISR when it has caught up.
cluster:
  settings:
    all: {broker.session.timeout.ms: 8000}
    broker: {replica.lag.time.max.ms: 1500}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: pause, node: follower of orders-0, as: slow}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2, within: 7s}
  - {at: 7s, do: resume, node: slow}
length: 12s
expect:
  unavailable-ms: {most: 5000}
---
name: follower-network-failing
promise: >
  A follower whose line loses most packets leaves the ISR after replica.lag.time.max.ms, acks go on with those that are
  left, and it is back in the ISR when the line is good again.
cluster:
  settings:
    broker: {replica.lag.time.max.ms: 1500}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: impair, node: follower of orders-0, from: brokers, delay: 200ms, loss: 70, as: failing}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2, within: 20s}
  - {at: 10s, do: plug, node: failing}
length: 14s
expect:
  unavailable-ms: {most: 8000}
---
name: isr-to-one-then-leader-lost
promise: >
  When the ISR has shrunk below the minimum and its last member is lost with its disk, a replica that is known to have every
  acknowledged record (ELR) leads, and nothing acknowledged is missing.
cluster:
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
keeps: {replicas: none}
steps:
  - {at: 3s, do: stop, node: follower of orders-0, as: first}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2}
  - {at: 4s, do: stop, node: follower of orders-0, as: second}
  - {at: 4s, do: await, until: isr-size, partition: orders-0, size: 1}
  - {at: 6s, do: kill, node: leader of orders-0, as: last}
  - {at: 6s, do: wipe, node: last}
  - {at: 8s, do: start, node: second}
  - {at: 8s, do: await, until: new-leader, partition: orders-0}
  - {at: 10s, do: start, node: first}
  - {at: 12s, do: start, node: last}
length: 16s
expect-on-kafka:
  unavailable-ms: any
---
name: last-replica-standing
promise: >
  With min.insync.replicas 1 a partition is served as long as one of its in-sync replicas stands, and nothing acknowledged is
  lost when the others come back.
cluster:
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: follower of orders-0, as: first}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2}
  - {at: 5s, do: kill, node: leader of orders-0, as: second}
  - {at: 5s, do: await, until: new-leader, partition: orders-0}
  - {at: 5s, do: await, until: isr-size, partition: orders-0, size: 1}
  - {at: 5s, do: await, until: acks}
  - {at: 9s, do: start, node: first}
  - {at: 10s, do: start, node: second}
length: 14s
---
name: leader-cut-from-brokers
promise: >
  A leader that only the controllers reach acknowledges nothing more; its partitions may stand still until the network is
  back, and then nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: unplug, node: leader of orders-0, from: brokers, as: cut}
  - {at: 9s, do: plug, node: cut}
length: 16s
---
name: leader-cut-from-controllers
promise: >
  A leader that reaches its followers and clients, but no controller, stops acknowledging before another one leads: nothing
  acknowledged is lost, and it is back when the network is.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: unplug, node: leader of orders-0, from: controllers, as: cut}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: plug, node: cut}
length: 15s
expect:
  unavailable-ms: {most: 12000}
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 30000}
---
name: leader-cut-from-followers
promise: >
  A leader whose followers cannot reach it drops them from the ISR and acknowledges nothing more, since min.insync.replicas is
  not met; when the network is back they catch up, and nothing is lost, not even with acks=1.
cluster:
  settings:
    broker: {replica.lag.time.max.ms: 3000}
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: unplug, node: leader of orders-0, from: other-brokers, as: cut}
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 1, within: 20s}
  - {at: 10s, do: plug, node: cut}
  - {at: 10s, do: await, until: full-isr}
length: 15s
expect:
  acks-one-lost: 0
  unavailable-ms: {least: 4000, most: 20000}
expect-on-kafka:
  acks-one-lost: 0
  unavailable-ms: {least: 4000, most: 30000}
---
name: leader-deaf-to-controllers
promise: >
  A leader that controllers hear, but that does not hear them, stops acknowledging before another one leads: nothing
  acknowledged is lost, and it is back when the network is.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: cut, node: leader of orders-0, from: controllers, way: in, as: cut}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: plug, node: cut}
length: 15s
expect:
  unavailable-ms: {most: 12000}
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 30000}
---
name: leader-killed
promise: >
  When the leader of a partition is killed, another replica leads within seconds and every acknowledged record is there, once
  and in order.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 7s, do: start, node: victim}
length: 12s
expect:
  unavailable-ms: {most: 5000}
expect-on-kafka:
  unavailable-ms: {most: 20000}
---
name: leader-mute-to-controllers
promise: >
  A leader whose heartbeats get lost stops acknowledging before another one leads: nothing acknowledged is lost, and it is
  back when the network is.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: cut, node: leader of orders-0, from: controllers, way: out, as: cut}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: plug, node: cut}
length: 15s
expect:
  unavailable-ms: {most: 12000}
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 30000}
---
name: leader-one-way-deaf
promise: >
  A leader that hears no follower and no client acknowledges nothing more; its partitions may stand still until the
  network is back, and then nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: cut, node: leader of orders-0, from: brokers, way: in, as: cut}
  - {at: 9s, do: plug, node: cut}
length: 16s
---
name: leader-one-way-mute
promise: >
  What a leader has taken whose answers get lost is neither lost nor stored twice; its partitions may stand still until
  the network is back.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: cut, node: leader of orders-0, from: brokers, way: out, as: cut}
  - {at: 9s, do: plug, node: cut}
length: 16s
---
name: leader-paused
promise: >
  A leader that stands still is replaced when its session is over; what it does when it wakes up is not acknowledged, and
  it gives up what nobody else has.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: pause, node: leader of orders-0, as: zombie}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: resume, node: zombie}
length: 14s
expect:
  unavailable-ms: {most: 10000}
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 25000}
---
name: machine-lost
promise: >
  When a leader and the acting controller die in the same moment, the next controller notices both: another replica leads
  within seconds, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: note, node: acting controller, as: controller}
  - {at: 2s, do: note, node: leader of orders-0, as: broker}
  - {at: 3s, do: kill, node: controller}
  - {at: 3s, do: kill, node: broker}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 8s, do: start, node: controller}
  - {at: 9s, do: start, node: broker}
length: 14s
expect:
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: min-isr-change-under-load
promise: >
  min.insync.replicas can be raised and lowered under load, also with a broker down; acks stop where it is not met, and
  nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: configure, topic: orders, set: {min.insync.replicas: 1}}
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 5s, do: configure, topic: orders, set: {min.insync.replicas: 3}}
  - {at: 8s, do: configure, topic: orders, set: {min.insync.replicas: 2}}
  - {at: 8s, do: await, until: acks}
  - {at: 10s, do: start, node: victim}
length: 15s
expect:
  unavailable-ms: {least: 2000, most: 10000}
expect-on-kafka:
  unavailable-ms: {least: 2000, most: 30000}
---
name: quorum-lost-and-back
promise: >
  When a majority of the controllers is gone, nothing acknowledged is lost whatever the brokers still serve, and all is as
  before when the quorum is back.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
keeps: {controllers: none}
steps:
  - {at: 3s, do: kill, node: acting controller, as: first}
  - {at: 3.5s, do: kill, node: acting controller, as: second}
  - {at: 9s, do: start, node: first}
  - {at: 10s, do: start, node: second}
length: 16s
expect:
  unavailable-ms: {most: 12000}
---
name: reassignment-under-failure
promise: >
  A partition moves to other brokers although its leader is killed on the way; it is served meanwhile and nothing is lost.
cluster:
  brokers: 3
  topics:
    - {name: orders, assignment: [[1, 2]], configs: {min.insync.replicas: 1}}
    - {name: beside, assignment: [[2, 3, 1]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: pause, node: 3, as: target}
  - {at: 2s, do: reassign, partition: orders-0, to: [3, 2]}
  - {at: 3s, do: kill, node: leader of orders-0, as: victim}
  - {at: 5s, do: resume, node: target}
  - {at: 5s, do: await, until: acks}
  - {at: 8s, do: start, node: victim}
  - {at: 8s, do: await, until: moved, partition: orders-0, within: 30s}
length: 15s
expect:
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: restart-inside-session
promise: >
  A broker that is killed and back before its session is over is a new incarnation: what it has cut off its log counts for
  nothing, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: restart, node: leader of orders-0}
  - {at: 6s, do: restart, node: leader of orders-1}
length: 13s
---
name: rolling-restart
promise: >
  Brokers stopped and started in order, one after the other, cost no record and no more than a moment of each partition.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: roll, node: all brokers}
length: 16s
expect:
  unavailable-ms: {most: 4000}
expect-on-kafka:
  unavailable-ms: {most: 10000}
---
name: slow-disk-leader
promise: >
  A leader for whose disk each write and sync takes a tenth of a second goes on to lead: acks come late, no leader or ISR
  changes, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 3, 1]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: slow-disk, node: 1, delay: 100ms}
  - {at: 10s, do: restore-disk, node: 1}
length: 14s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
---
name: slow-follower-network
promise: >
  A follower behind a slow line that loses packets, but keeps within replica.lag.time.max.ms, stays in the ISR: acks wait
  for it, no leader or ISR changes, and nothing is lost.
cluster:
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: impair, node: follower of orders-0, from: brokers, delay: 50ms, loss: 2, as: slow}
  - {at: 10s, do: plug, node: slow}
length: 13s
expect:
  changes: 0
  unavailable-ms: {most: 4000}
---
name: two-brokers-two-seconds-apart
promise: >
  When two of three brokers are killed two seconds apart, acks stop while min.insync.replicas is not met, and nothing
  acknowledged is lost when they come back.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 3s, do: kill, node: leader of orders-0, as: first}
  - {at: 5s, do: kill, node: leader of orders-1, as: second}
  - {at: 8s, do: start, node: second}
  - {at: 9s, do: start, node: first}
length: 14s
expect:
  unavailable-ms: {least: 2000, most: 20000}
expect-on-kafka:
  unavailable-ms: {least: 2000, most: 40000}
---
name: unclean-election
promise: >
  An unclean election loses what only the lost leader had: the loss is real, bounded by what was written alone, and counted.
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
  - {at: 7s, do: kill, node: leader of orders-0, as: leader}
  - {at: 8s, do: start, node: followers}
  - {at: 9s, do: await, until: no-leader, partition: orders-0}
  - {at: 10s, do: elect, partition: orders-0, type: unclean}
  - {at: 10s, do: await, until: new-leader, partition: orders-0}
  - {at: 13s, do: start, node: leader}
length: 17s
expect:
  lost: {least: 1, most: 1800}
  wrong-offset: any
  vanished: any
  unseen: any
  duplicated: any
  reordered: any
expect-on-kafka:
  lost: {least: 1, most: 5000}
  wrong-offset: any
  vanished: any
  unseen: any
  duplicated: any
  reordered: any
