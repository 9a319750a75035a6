---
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
---
name: all-down-clean
promise: >
  After all brokers were shut down cleanly and started again, each partition continues where it stopped.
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
  If every process of the cluster is killed at the same moment, controllers too, the cluster recovers without help and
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
name: broker-added
promise: >
  The balancer fills a sixth broker under load, also if its disk is slow: no partition stops, and nothing is lost.
cluster:
  brokers: 6
  controllers: 1
  settings:
    controller: {balance.mode: advise}
  topics:
    - name: orders
      assignment: [[1, 2, 3], [2, 3, 4], [3, 4, 5], [4, 5, 1], [5, 1, 2], [1, 3, 5], [2, 4, 1], [3, 5, 2]]
      configs: {min.insync.replicas: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 25}
  consumers:
    - {name: reader}
steps:
  - {at: 1s, do: ballast, mb: 600}
  - {after: 1s, do: join, node: 6}
  - {after: 25s, do: slow-disk, node: 6, delay: 1ms}
  - {after: 0s, do: balance}
  - {after: 0s, do: restore-disk, node: 6}
length: 10s
expect:
  changes: {least: 1}
  unavailable-ms: {most: 3000}
---
name: broker-gone-for-good
promise: >
  A broker that stays away is replaced under load, so that the partitions survive the loss of another one; transactions
  stay whole, and nothing is lost.
cluster:
  brokers: 4
  controllers: 1
  settings:
    controller: {balance.replace.after.ms: 5000}
  topics:
    - {name: orders, partitions: 4, configs: {min.insync.replicas: 2}}
    - {name: invoices, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 7}
steps:
  - {at: 5s, do: kill, node: 2}
  - {after: 0s, do: balance}
  - {after: 0s, do: await, until: full-isr}
  - {after: 1s, do: kill, node: 3}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: await, until: commits}
length: 10s
expect:
  unavailable-ms: {most: 6000}
---
name: broker-replaced
promise: >
  A broker that returns with an empty disk leads no partition until it has copied everything, and nothing acknowledged
  is lost.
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
name: clients-stay
promise: >
  Idempotent producers, a consumer and groups of both protocols go on. None hangs, skips a record or begins anew.
source: {kafka: "4.4", ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 3}
workload:
  producers:
    - {name: steady, acks: all, rate: 20, default-timeouts: true}
  consumers:
    - {name: alone}
    - {name: classic, members: 1}
    - {name: modern, members: 1, new-protocol: true}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 2s, do: switch, producers: paused}
  - {after: 0s, do: await, until: acks}
length: 20s
expect:
  resets: 0
  given-up: 0
---
name: clock-jump
promise: >
  If a leader's wall clock jumps by an hour, forward and backward, no leader or ISR changes, acks continue, and
  nothing is lost.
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
  unavailable-ms: {most: 5000}
---
name: cluster-restored
promise: >
  Backups go on while leaders, coordinators and the tool are killed. A new cluster gets every record up to the last
  backup at its offset, whole transactions, and group offsets that fit their results.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 3}
    - {name: shipments, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 30}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
steps:
  - {at: 0s, do: ballast, mb: 100, partitions: 1000}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: back-up}
  - {after: 1s, do: kill, node: leader of invoices-0, as: victim}
  - {after: 0s, do: back-up}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: kill-backup}
  - {after: 0s, do: back-up}
  - {after: 1s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: back-up}
length: 20s
expect:
  restored: {least: 1000}
  cut-hold-ms: {most: 300}
---
name: cold-read
promise: >
  With 30 ms for each GET, the first cold record arrives within 200 ms, and one partition gives 150 MB/s.
tier: {ballast-partitions: 1000}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
  topics:
    - {name: orders, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: read-cold, mb: 1070, delay: 30ms}
length: 5s
expect:
  changes: 0
  first-record-ms: {most: 200, advisory: true}
  cold-mb-per-s: {least: 150, advisory: true}
  local-mb-per-s: any
  puts-per-gib: {least: 16, most: 35}
  gets-per-gib: {least: 16, most: 160}
  cpu-ms-per-gb: {most: 4000, advisory: true}
---
name: commit-without-leader
promise: >
  A transaction that commits while one of its partitions has no leader is read completely when the leader is back, even
  if the next transaction aborts.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
    - {name: invoices, assignment: [[2, 1, 3]]}
    - {name: receipts, assignment: [[3]], configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 30}
  processors:
    - {name: billing, from: orders, to: [invoices, receipts]}
keeps: {replicas: none}
steps:
  - {at: 1s, do: await, until: commits}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: stop, node: leader of receipts-0, as: victim}
  - {after: 0s, do: await, until: no-leader, partition: receipts-0}
  - {after: 1s, do: commit-transaction, processor: billing}
  - {after: 2s, do: start, node: victim}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: abort-transaction, processor: billing}
length: 10s
---
name: controller-clock-jump
promise: >
  If the active controller's wall clock jumps by an hour, forward and backward, no session expires: no leader or ISR
  changes, acks continue, and nothing is lost.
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
  - {at: 3s, do: jump-clock, node: active controller, by: 3600s, as: jumping}
  - {at: 6s, do: jump-clock, node: jumping, by: -7200s}
  - {at: 9s, do: restore-clock, node: jumping}
length: 13s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
---
name: controller-killed
promise: >
  The loss of the active controller affects no partition; the next one takes over, and moves leadership when a broker
  is lost.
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
  - {at: 3s, do: kill, node: active controller, as: controller}
  - {at: 6s, do: kill, node: leader of orders-0, as: broker}
  - {at: 6s, do: await, until: new-leader, partition: orders-0}
  - {at: 9s, do: start, node: controller}
  - {at: 10s, do: start, node: broker}
length: 14s
expect:
  take-overs: {least: 1}
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: controller-paused
promise: >
  If the active controller is paused, another one takes over before any broker's session expires: no leader or ISR
  changes, acks continue, and the old controller follows when it resumes.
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
  - {at: 3s, do: pause, node: active controller, for: 6s}
  - {after: 9s, do: pause, node: active controller, for: 6s}
length: 22s
expect:
  changes: 0
  take-overs: {least: 2}
  unavailable-ms: {most: 5000}
---
name: deleted-stays-deleted
promise: >
  A replica that was down for longer than delete.retention.ms and then leads serves no deleted value and no aborted
  record, and the tombstones go once it is back.
cluster:
  settings:
    broker: {log.cleaner.backoff.ms: 500}
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  tables:
    - name: accounts
      assignment: [[3, 1, 2]]
      configs: {delete.retention.ms: 1000, segment.ms: 1000, min.cleanable.dirty.ratio: 0.01}
steps:
  - {at: 1s, do: fill-table, table: accounts}
  - {after: 0s, do: stop, node: 3}
  - {after: 1s, do: erase-table, table: accounts}
  - {after: 15s, do: start, node: 3}
  - {after: 0s, do: read-table, table: accounts}
length: 1s
expect-on-kafka:
  deleted-returned: {least: 1}
  aborted-returned: {least: 1}
---
name: disk-dies
promise: >
  If a disk fails, its leaders move within 2 s and its replicas are rebuilt on the broker's other disk. Other
  partitions keep their leaders, no process ends, and nothing is lost.
cluster:
  controllers: 1
  directories: {1: 2}
  settings:
    broker: {log.dir.rebuild.delay.ms: 3000}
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
  - {after: 3s, do: fail-disk, node: 1, disk: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: acks}
length: 5s
expect:
  lost: 0
  died: 0
  leader-move-ms: {most: 2000}
  others-0: {changes: 0}
  others-1: {changes: 0}
---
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
---
name: disk-full
promise: >
  A broker with a full disk acknowledges nothing that it has not stored; other brokers take over, and it returns when
  there is free space again.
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
---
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
---
name: disk-returns
promise: >
  A disk that has failed comes back without a restart, catches up and leads again, and nothing is lost.
cluster:
  controllers: 1
  directories: {1: 2}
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
  - {after: 3s, do: fail-disk, node: 1, disk: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: acks}
  - {after: 0s, do: return-disk, node: 1}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: elect, partition: orders-0, type: preferred}
  - {after: 0s, do: await, until: acks}
length: 5s
expect:
  lost: 0
  died: 0
  leader-move-ms: {most: 2000}
  others-0: {changes: 0}
  others-1: {changes: 0}
---
name: disk-rot
promise: >
  Bits that flip in old segments of all replicas, each time in other records, are found and repaired under load: no
  consumer is given a wrong record, no leader or ISR changes, and nothing is lost.
cluster:
  settings:
    broker: {log.scrub.interval.ms: 5000}
  topics:
    - {name: orders, partitions: 1, configs: {min.insync.replicas: 2, internal.segment.bytes: 16384}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: hasty, acks: 1, rate: 50}
  consumers:
    - {name: reader}
steps:
  - {at: 12s, do: rot, node: [1, 2, 3], partition: orders-0}
  - {at: 12s, do: await, until: repaired}
  - {after: 1s, do: rot, node: [1, 2, 3], partition: orders-0}
  - {after: 0s, do: await, until: repaired}
length: 25s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
---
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
  - {after: 1s, do: ballast, mb: 120}
  - {after: 0s, do: crowd-disk, node: 1, disk: 1, percent: 90}
  - {after: 0s, do: await, until: disks-even}
length: 5s
expect:
  lost: 0
  died: 0
  changes: 0
  disk-gap: {most: 15}
  move-pause-ms: {most: 99}
---
name: epoch-file-lost
promise: >
  A broker whose leader-epoch-checkpoint is missing or damaged rebuilds the file from the log, and its log does not
  diverge.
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
name: everything
promise: >
  Under overlapping faults and operations of every kind, clients of every kind lose and repeat nothing, the cluster
  recovers each time, nothing grows without cause, and the last backup restores.
soak: {seed: 1}
length: 300s
cluster:
  racks: {east: [1, 2, 101], west: [3, 102], witness: [103]}
  settings:
    all:
      ssl.reload.interval.ms: 1000
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 5000
      leader.imbalance.check.interval.seconds: 20
      metadata.log.max.snapshot.interval.ms: 15000
      metadata.log.kept.entries: 100
      metadata.max.retention.ms: 60000
    broker:
      auto.create.topics.enable: false
      request.history.ms: 120000
      log.roll.ms: 10000
      log.retention.check.interval.ms: 5000
      log.scrub.interval.ms: 120000
      log.cleaner.backoff.ms: 5000
      log.cleaner.delete.retention.ms: 30000
      remote.log.manager.task.interval.ms: 5000
      remote.log.sweep.interval.ms: 60000
      remote.log.cache.bytes: 4194304
      offsets.retention.minutes: 3
      producer.id.expiration.ms: 180000
      transactional.id.expiration.ms: 180000
      offsets.retention.check.interval.ms: 15000
      producer.id.expiration.check.interval.ms: 15000
      transaction.remove.expired.transaction.cleanup.interval.ms: 15000
      share.coordinator.state.topic.prune.interval.ms: 15000
      share.coordinator.snapshot.update.records.per.snapshot: 100
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.session.timeout.ms: 15000
      offsets.topic.num.partitions: 3
      transaction.state.log.num.partitions: 3
---
name: exactly-once
promise: >
  Clients that read, process and write in transactions produce each result exactly once while brokers, coordinators and
  the clients themselves die: no transaction is torn, nothing aborted is read, and no transaction stays open.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 3}
    - {name: shipments, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 30}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
    - {name: audit, from: orders, to: [invoices, shipments], abort-every: 7}
steps:
  - {at: 2s, do: await, until: commits}
  - {after: 1s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: hold-transaction, processor: billing}
  - {after: 0s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  - {after: 1s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: kill, node: leader of invoices-0, as: victim}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: hold-transaction, processor: billing}
  - {after: 0s, do: kill, node: coordinator of billing, as: victim}
  - {after: 0s, do: crash-processor, processor: billing}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: victim}
length: 20s
expect:
  aborted: {least: 2}
---
name: follower-lagging
promise: >
  A follower that cannot keep up leaves the ISR after replica.lag.time.max.ms, acks continue with the remaining
  replicas, and it returns to the ISR when it has caught up.
cluster:
  settings:
    all: {broker.session.timeout.ms: 30000}
    broker: {replica.lag.time.max.ms: 1500, replica.slow.time.min.ms: 0}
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
  - {at: 3s, do: await, until: isr-size, partition: orders-0, size: 2, within: 30s}
  - {at: 7s, do: resume, node: slow}
length: 12s
expect:
  unavailable-ms: {most: 10000}
---
name: follower-network-failing
promise: >
  A follower whose network loses most packets leaves the ISR after replica.lag.time.max.ms, acks continue with the
  remaining replicas, and it returns to the ISR when the network works again.
cluster:
  settings:
    broker: {replica.lag.time.max.ms: 1500, replica.slow.time.min.ms: 0}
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
  If the ISR has shrunk below the minimum and its last member is lost with its disk, a replica that is known to have
  every acknowledged record (ELR) becomes leader, and nothing acknowledged is missing.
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
  With min.insync.replicas=1 a partition is available as long as one of its in-sync replicas is live, and nothing
  acknowledged is lost when the others return.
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
  A leader that reaches only the controllers stops acknowledging; its partitions may be unavailable until the network
  works again, and then nothing acknowledged is lost.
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
  A leader that reaches its followers and clients, but no controller, stops acknowledging before another broker
  becomes leader: nothing acknowledged is lost, and it returns when the network works again.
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
  A leader whose followers cannot reach it removes them from the ISR and stops acknowledging, because
  min.insync.replicas is not met; when the network works again they catch up, and nothing is lost, not even with
  acks=1.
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
  - {after: 5s, do: plug, node: cut}
  - {at: 10s, do: await, until: full-isr}
length: 15s
expect:
  acks-one-lost: 0
  unavailable-ms: {least: 2500, most: 40000}
expect-on-kafka:
  acks-one-lost: 0
  unavailable-ms: {least: 2500, most: 40000}
---
name: leader-deaf-to-controllers
promise: >
  A leader whose heartbeats arrive, but which receives no answers from the controllers, stops acknowledging before
  another broker becomes leader: nothing acknowledged is lost, and it returns when the network works again.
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
  If the leader of a partition is killed, another replica becomes leader within seconds and every acknowledged record
  is there, once and in order.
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
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 20000}
---
name: leader-mute-to-controllers
promise: >
  A leader whose heartbeats are lost stops acknowledging before another broker becomes leader: nothing acknowledged is
  lost, and it returns when the network works again.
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
  A leader that receives nothing from followers and clients stops acknowledging; its partitions may be unavailable
  until the network works again, and then nothing acknowledged is lost.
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
  Records that a leader has stored, but whose acks are lost on the network, are neither lost nor stored twice; the
  partitions may be unavailable until the network works again.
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
  A paused leader is replaced when its session expires; what it does when it resumes is not acknowledged, and it
  truncates records that no other replica has.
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
  - {at: 13s, do: await, until: explained, cause: "got no processor"}
length: 14s
expect:
  unavailable-ms: {most: 10000}
expect-on-kafka:
  unexplained: any
  unavailable-ms: {most: 25000}
---
name: leading-site-destroyed
promise: >
  An ISR that has shrunk to one site commits nothing while the other site is live. So the loss of the leaders' site, with
  its disks, loses no acknowledged record, offset or commit, and the other site takes over.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
      preferred.leader.racks: east
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
      replica.lag.time.max.ms: 3000
  topics:
    - {name: orders, assignment: [[1, 2, 3, 4], [2, 1, 4, 3]]}
    - {name: invoices, assignment: [[1, 2, 4, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: activate, node: 101}
  - {after: 2s, do: await, until: commits}
  - {after: 1s, do: unplug, node: [1, 2], from: rack west}
  - {after: 0s, do: await, until: isr-size, partition: orders-0, size: 2}
  - {after: 3s, do: unplug, node: rack east, from: all}
  - {after: 0s, do: kill, node: rack east}
  - {after: 0s, do: await, until: acks, within: 120s}
  - {after: 0s, do: await, until: commits, within: 120s}
  - {after: 0s, do: wipe, node: rack east}
  - {after: 0s, do: plug, node: rack east}
  - {after: 0s, do: start, node: rack east}
  - {after: 0s, do: await, until: full-isr, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 1, most: 15000}
  forecast-missed: 0
---
name: machine-lost
promise: >
  If a leader and the active controller die at the same moment, the next controller notices both losses: another
  replica becomes leader within seconds, and nothing acknowledged is lost.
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
  - {at: 3s, do: kill, node: [active controller, leader of orders-0], as: machine}
  - {at: 3s, do: await, until: new-leader, partition: orders-0}
  - {at: 8s, do: start, node: machine}
length: 14s
expect:
  take-overs: {least: 1}
  unavailable-ms: {most: 12000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: min-isr-change-under-load
promise: >
  min.insync.replicas can be raised and lowered under load, also while a broker is down; acks stop while it is not
  met, and nothing acknowledged is lost.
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
  - {after: 4s, do: configure, topic: orders, set: {min.insync.replicas: 2}}
  - {at: 8s, do: await, until: acks}
  - {at: 10s, do: start, node: victim}
length: 15s
expect:
  unavailable-ms: {least: 2000, most: 20000}
expect-on-kafka:
  unavailable-ms: {least: 2000, most: 30000}
---
name: mirror-faults
promise: >
  A copy goes on within seconds after its leader or the driver is killed, and after its link was cut.
source: {ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 2s, do: kill, node: 1}
  - {after: 3s, do: start, node: 1}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: kill, node: leader of orders-0, as: victim}
  - {after: 3s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 2s, do: cut-link, for: 8s}
  - {after: 12s, do: verify-mirror}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  copy-pause-ms: {most: 3000}
  resets: 0
---
name: move-in-2-8
promise: >
  Kafka 2.8 is copied under load with equal offsets. The switch takes seconds, and an exactly-once loop goes on where it
  has stopped.
source: {kafka: "2.8", secure: true, ballast-mb: 100, ballast-partitions: 1000, groups: 500}
cluster:
  controllers: 1
  settings:
    all:
      authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users: "User:ANONYMOUS"
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 0s, do: verify-mirror}
  - {after: 0s, do: switch, producers: paused}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  switch-ms: {most: 5000}
  resets: 0
---
name: move-in-3-9
promise: >
  Kafka 3.9 is copied under load with equal offsets. The switch takes seconds, and an exactly-once loop goes on where it
  has stopped.
source: {kafka: "3.9", ballast-mb: 100, ballast-partitions: 1000, groups: 500}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 0s, do: verify-mirror}
  - {after: 0s, do: switch, producers: paused}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  switch-ms: {most: 5000}
  resets: 0
---
name: move-in
promise: >
  Kafka 4.4 is copied under load with equal offsets. The switch takes seconds, and an exactly-once loop goes on where it
  has stopped.
source: {kafka: "4.4", secure: true, ballast-mb: 100, ballast-partitions: 1000, groups: 500}
cluster:
  controllers: 1
  settings:
    all:
      authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users: "User:ANONYMOUS"
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 0s, do: verify-mirror}
  - {after: 0s, do: switch, producers: paused}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  switch-ms: {most: 5000}
  resets: 0
---
name: power-cut-all-fsync
promise: >
  With log.durability=fsync, all machines can lose power at once: the cluster recovers by itself, nothing acknowledged
  is lost, and transactions stay whole.
cluster:
  settings:
    broker: {log.durability: fsync}
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments}
    - {name: moved}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 4s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: all nodes, as: machines}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: cut-power, node: machines}
  - {after: 0s, do: start, node: machines}
  - {after: 0s, do: await, until: commits}
length: 15s
expect:
  loss-notices: 0
expect-on-kafka:
  loss-notices: any
---
name: power-cut-all
promise: >
  If all machines lose power at once, the cluster recovers by itself. No record is lost that was acknowledged more than
  5 s before the cut, and none of a topic with flush.messages=1. The health check names all records that are lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {flush.messages: 1}}
    - {name: invoices, partitions: 2}
    - {name: shipments}
    - {name: moved}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 10s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: all nodes, as: machines, may-lose: 5s}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  lost-unnamed: 0
  vanished: any
  orders-0: {lost-in-cut: 0, vanished: 0}
  orders-1: {lost-in-cut: 0, vanished: 0}
expect-on-kafka:
  lost-unnamed: any
---
name: power-cut-majority-fsync
promise: >
  With log.durability=fsync, a majority of the machines can lose power at once: the cluster recovers by itself, nothing
  acknowledged is lost, and transactions stay whole.
cluster:
  settings:
    broker: {log.durability: fsync}
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments, assignment: [[1, 2], [2, 1]]}
    - {name: moved}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 4s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: [1, 2, 101, 102], as: machines}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
length: 15s
expect:
  loss-notices: 0
expect-on-kafka:
  loss-notices: any
---
name: power-cut-majority
promise: >
  If a majority of the machines loses power at once, the cluster recovers by itself. Only partitions with no other
  replica lose records, and none that was acknowledged more than 5 s before the cut.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments, assignment: [[1, 2], [2, 1]]}
    - {name: moved}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 10s, do: reassign, partition: moved-0, to: [2, 3]}
  - {after: 0s, do: cut-power, node: [1, 2, 101, 102], as: machines, may-lose: 5s}
  - {after: 3s, do: start, node: machines}
  - {after: 0s, do: await, until: moved, partition: moved-0}
  - {after: 0s, do: await, until: commits}
length: 20s
expect:
  lost-unnamed: 0
  vanished: any
  orders-0: {lost-in-cut: 0, vanished: 0}
  orders-1: {lost-in-cut: 0, vanished: 0}
  invoices-0: {lost-in-cut: 0, vanished: 0}
  invoices-1: {lost-in-cut: 0, vanished: 0}
  moved-0: {lost-in-cut: 0, vanished: 0}
expect-on-kafka:
  lost-unnamed: any
---
name: power-cut-one-fsync
promise: >
  With log.durability=fsync, the loss of one machine's power loses nothing, and transactions stay whole.
cluster:
  settings:
    broker: {log.durability: fsync}
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
steps:
  - {at: 3s, do: cut-power, node: [leader of orders-0, active controller], as: machine}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: await, until: full-isr}
  - {after: 1s, do: hold-transaction, processor: billing}
  - {after: 0s, do: cut-power, node: [coordinator of billing, active controller], as: machine}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: commit-transaction, processor: billing}
length: 15s
expect:
  take-overs: {least: 2}
  loss-notices: 0
expect-on-kafka:
  loss-notices: any
---
name: power-cut-one
promise: >
  If one machine loses power, the others take over. Nothing acknowledged is lost, and transactions stay whole.
cluster:
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
    - {name: shipments}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices, shipments], abort-every: 5}
steps:
  - {at: 3s, do: cut-power, node: [leader of orders-0, active controller], as: machine}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: await, until: full-isr}
  - {after: 1s, do: hold-transaction, processor: billing}
  - {after: 0s, do: cut-power, node: [coordinator of billing, active controller], as: machine}
  - {after: 0s, do: start, node: machine}
  - {after: 0s, do: commit-transaction, processor: billing}
length: 15s
expect:
  take-overs: {least: 2}
  loss-notices: 0
expect-on-kafka:
  loss-notices: any
---
name: queue-first-records
promise: >
  A new share group gets its first records again if it loses their leader and its member before any acknowledgement.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 50}
  queues:
    - {name: jobs, assignment: [[1, 2, 3]]}
steps:
  - {at: 1s, do: kill, node: 1}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 1s, do: start, node: 1}
length: 1s
expect-on-kafka:
  jobs-lost: {least: 1}
---
name: quorum-lost-and-back
promise: >
  While a majority of the controllers is down, nothing acknowledged is lost, whatever the brokers still serve;
  everything works again when the majority is back.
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
  - {at: 3s, do: kill, node: active controller, as: first}
  - {at: 3.5s, do: kill, node: active controller, as: second}
  - {at: 9s, do: start, node: first}
  - {at: 10s, do: start, node: second}
length: 16s
expect:
  unavailable-ms: {most: 12000}
---
name: reassignment-under-failure
promise: >
  A partition moves to other brokers although its leader is killed during the move; it stays available and nothing is
  lost.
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
  unavailable-ms: {most: 15000}
expect-on-kafka:
  unavailable-ms: {most: 25000}
---
name: restart-inside-session
promise: >
  A broker that is killed and restarted before its session expires counts as a new incarnation: records that it has
  truncated do not count as replicated, and nothing acknowledged is lost.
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
  Restarting the brokers one after the other, with a clean shutdown each, loses no record and interrupts each
  partition only for a moment.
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
  unavailable-ms: {most: 8000}
expect-on-kafka:
  unavailable-ms: {most: 10000}
---
name: second-site-lost
promise: >
  If the remaining site fails during a waiver, its partitions wait for it. No stale replica of the other site is elected,
  and nothing acknowledged is lost.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: orders, assignment: [[1, 3, 2, 4], [3, 1, 4, 2]]}
    - {name: invoices, assignment: [[2, 4, 1, 3], [4, 2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
keeps: {controllers: none, replicas: none}
steps:
  - {at: 2s, do: await, until: commits}
  - {after: 1s, do: kill, node: rack west}
  - {after: 3s, do: await, until: acks}
  - {after: 0s, do: await, until: commits}
  - {after: 2s, do: kill, node: rack east}
  - {after: 0s, do: start, node: rack west}
  - {after: 0s, do: await, until: no-leader, partition: orders-0}
  - {after: 12s, do: await, until: no-leader, partition: orders-1, within: 5s}
  - {after: 0s, do: start, node: rack east}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits, within: 120s}
length: 30s
expect:
  forecast-missed: 0
---
name: secure-acls-change
promise: >
  ACLs can change under load: a connected consumer gains and loses its right each time, no leader or ISR changes, the
  other clients continue, and nothing is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 2s, do: change-acls, topic: orders}
  - {after: 15s, do: await, until: acks}
length: 15s
expect:
  changes: 0
  unavailable-ms: {most: 5000}
---
name: secure-certificate-expires
promise: >
  A leader whose certificate expires is replaced, nothing acknowledged is lost, and it returns without a restart when
  it gets a new certificate.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 1s, do: expire-certificate, node: leader of orders-0, as: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: elect, partition: orders-0, type: preferred}
  - {after: 0s, do: await, until: isr-size, size: 2, partition: orders-0, within: 90s}
  - {after: 0s, do: await, until: acks}
  - {after: 2s, do: renew-certificate, node: victim}
  - {after: 0s, do: await, until: full-isr}
length: 25s
expect:
  unavailable-ms: {most: 20000}
---
name: secure-certificates-rotate
promise: >
  While the certificates of all nodes are replaced again and again, a killed leader and a killed active controller are
  replaced and return, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
    - {name: plain, acks: all, idempotent: false, rate: 50}
  consumers:
    - {name: reader}
    - {name: group, members: 2}
steps:
  - {at: 1s, do: rotate-certificates}
  - {at: 4s, do: kill, node: leader of orders-0, as: victim}
  - {at: 4s, do: await, until: new-leader, partition: orders-0}
  - {after: 2s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: kill, node: active controller, for: 4s}
length: 25s
expect:
  unavailable-ms: {most: 10000}
---
name: site-destroyed
promise: >
  If one of two sites is destroyed with its disks, nothing acknowledged is lost, and the other accepts writes after the
  waiver's time, without an operator. The rebuilt site copies everything, and protects the records again.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: orders, assignment: [[1, 3, 2, 4], [3, 1, 4, 2]]}
    - {name: invoices, assignment: [[2, 4, 1, 3], [4, 2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: activate, node: 102}
  - {after: 2s, do: await, until: commits}
  - {after: 1s, do: unplug, node: rack west, from: all}
  - {after: 0s, do: kill, node: rack west}
  - {after: 0s, do: await, until: acks, within: 120s}
  - {after: 0s, do: await, until: commits, within: 120s}
  - {after: 0s, do: wipe, node: rack west}
  - {after: 0s, do: ballast, mb: 40}
  - {after: 0s, do: plug, node: rack west}
  - {after: 0s, do: start, node: rack west}
  - {after: 0s, do: await, until: full-isr, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 10000, most: 15000}
  forecast-missed: 0
---
name: site-distance
promise: >
  A distance of 40 ms changes no leader or ISR. It adds at most 1.2 round trips to the median write.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: near, assignment: [[1, 2]], configs: {min.insync.racks: 1}}
    - {name: far, assignment: [[1, 2, 3, 4]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 10, default-timeouts: true}
steps:
  - {at: 1s, do: await, until: acks}
length: 30s
expect:
  changes: 0
  distance-percent: {least: 80, most: 120}
---
name: sites-calm
promise: >
  With a round trip of 100 ms between the sites, ten calm minutes see no election, no fence and no shrink of an ISR.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 100ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: orders, assignment: [[1, 3, 2, 4], [3, 1, 4, 2]]}
    - {name: invoices, assignment: [[2, 4, 1, 3], [4, 2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 1s, do: await, until: commits}
length: 600s
expect:
  changes: 0
  take-overs: 0
---
name: sites-cut-apart
promise: >
  If the link between two sites fails in both directions or in one, or flaps, only the site of the active controller
  commits. The other returns by itself, and nothing acknowledged is lost.
cluster:
  brokers: 4
  racks: {east: [1, 2, 101], west: [3, 4, 102], witness: [103]}
  distance: 40ms
  settings:
    all:
      default.replication.factor: 4
    controller:
      min.insync.racks: 2
      min.insync.racks.waive.ms: 10000
      preferred.leader.racks: east
    broker:
      offsets.topic.replication.factor: 4
      transaction.state.log.replication.factor: 4
  topics:
    - {name: orders, assignment: [[1, 3, 2, 4], [3, 1, 4, 2]]}
    - {name: invoices, assignment: [[2, 4, 1, 3], [4, 2, 3, 1]]}
workload:
  producers:
    - {name: steady, acks: all, rate: 30, default-timeouts: true}
  consumers:
    - {name: group, members: 2}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: activate, node: 103}
  - {after: 0s, do: await, until: handed-over, within: 70s}
  - {after: 0s, do: await, until: commits}
  - {after: 1s, do: unplug, node: rack west, from: rack east}
  - {after: 3s, do: await, until: acks, within: 120s}
  - {after: 2s, do: plug, node: rack west}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits}
  - {after: 1s, do: cut, node: rack west, from: rack east, way: in}
  - {after: 3s, do: await, until: acks, within: 120s}
  - {after: 2s, do: plug, node: rack west}
  - {after: 0s, do: await, until: full-isr}
  - {after: 1s, do: unplug, node: rack west, from: rack east, for: 1s}
  - {after: 3s, do: unplug, node: rack west, from: rack east, for: 4s}
  - {after: 5s, do: unplug, node: rack west, from: rack east, for: 8s}
  - {after: 9s, do: await, until: full-isr}
  - {after: 0s, do: await, until: commits, within: 120s}
length: 30s
expect:
  site-resume-ms: {least: 10000, most: 15000}
  forecast-missed: 0
---
name: slow-disk-follower
promise: >
  A follower whose disk needs 0.4 s for each write and sync leaves the ISR within seconds and returns when it
  is fast again: acks are late only until it has left, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: slow-disk, node: 3, delay: 400ms, for: 16s}
  - {at: 47s, do: await, until: explained, cause: "waiting for broker 3*writes to *broker-3"}
length: 48s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 3000}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 50}
  p99-late-us: {least: 50000}
---
name: slow-disk-leader
promise: >
  A leader whose disk needs 0.4 s for each write and sync hands over to a fast replica within seconds,
  and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: slow-disk, node: 1, delay: 400ms, for: 12s}
  - {at: 43s, do: await, until: explained, cause: "broker 1: writes to *broker-1"}
length: 44s
expect:
  changes: {least: 4}
  unavailable-ms: {most: 15000}
expect-on-kafka:
  changes: 0
---
name: slow-follower-network
promise: >
  With replica.slow.time.min.ms=0, a follower on a slow network that keeps within replica.lag.time.max.ms stays in
  the ISR: acks wait for it, no leader or ISR changes, and nothing is lost.
cluster:
  settings:
    broker: {replica.slow.time.min.ms: 0}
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
  unavailable-ms: {most: 6000}
---
name: slow-network
promise: >
  A follower whose packets are delayed by 50 ms leaves the ISR within seconds and returns when it is fast again: acks
  are late only until it has left, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: impair, node: 3, from: brokers, delay: 50ms, for: 16s}
length: 48s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 600}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 50}
  p99-late-us: {least: 50000}
---
name: store-down
promise: >
  While the store is down, producers are as fast as before, and a broker with an empty disk rejoins. Uploads resume
  within 30 s after its return.
tier: {ballast-partitions: 1000, ballast-rate: 10}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
  topics:
    - {name: orders, partitions: 3, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 13s, do: fail-store}
  - {after: 12s, do: kill, node: leader of orders-0, as: victim}
  - {after: 0s, do: wipe, node: victim}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: ballast-in-sync}
  - {after: 0s, do: return-store}
  - {after: 0s, do: await, until: uploaded, within: 150s}
length: 5s
expect:
  usual-p99-us: any
  outage-p99-percent: {most: 120}
  resume-ms: {most: 30000}
  catch-up-ms: any
---
name: store-hangs
promise: >
  While the store hangs, producers are as fast as before, and a broker with an empty disk rejoins. Uploads resume
  within 30 s after its return.
tier: {ballast-partitions: 1000, ballast-rate: 10}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
  topics:
    - {name: orders, partitions: 3, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 13s, do: hang-store}
  - {after: 12s, do: kill, node: leader of orders-0, as: victim}
  - {after: 0s, do: wipe, node: victim}
  - {after: 0s, do: start, node: victim}
  - {after: 0s, do: await, until: full-isr}
  - {after: 0s, do: await, until: ballast-in-sync}
  - {after: 0s, do: return-store}
  - {after: 0s, do: await, until: uploaded, within: 150s}
length: 5s
expect:
  usual-p99-us: any
  outage-p99-percent: {most: 120}
  resume-ms: {most: 30000}
  catch-up-ms: any
---
name: stuttering-follower
promise: >
  A follower that stands still for one second in two leaves the ISR in its second stall and returns when it is fast
  again: acks are late twice, and nothing is lost.
cluster:
  topics:
    - {name: orders, assignment: [[1, 2, 3], [2, 1, 3]], configs: {min.insync.replicas: 2}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 30s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {after: 2s, do: pause, node: 3, for: 1s}
  - {at: 43s, do: await, until: explained, cause: "waiting for broker 3*got no processor"}
length: 44s
expect:
  changes: {least: 4}
  slowest-ack-ms: {most: 1500}
  p99-late-us: {most: 45000}
expect-on-kafka:
  changes: 0
  slowest-ack-ms: {least: 900}
  p99-late-us: {least: 800000}
---
name: switch-dies
promise: >
  If a switch dies and takes two of three brokers and a controller with it for 20 s, partitions that need two replicas
  refuse acks=all, a partition that needs one continues, and nothing acknowledged is lost.
cluster:
  topics:
    - {name: orders, partitions: 2, configs: {min.insync.replicas: 2}}
    - {name: clicks, configs: {min.insync.replicas: 1}}
workload:
  producers:
    - {name: steady, acks: all, rate: 200}
  consumers:
    - {name: reader}
steps:
  - {at: 5s, do: unplug, node: [1, 2, 101], from: all, for: 20s}
length: 28s
expect:
  orders-0: {unavailable-ms: {least: 15000}}
  orders-1: {unavailable-ms: {least: 15000}}
  clicks-0: {unavailable-ms: {most: 19000}}
expect-on-kafka:
  unexplained: any
  clicks-0: {unavailable-ms: any}
---
name: topic-replaced
promise: >
  A topic of 1,000 partitions is replaced from a backup beside the load: no client sees a part of it, and no leader or
  ISR of the other topic changes.
cluster:
  topics:
    - {name: orders, partitions: 3}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 0s, do: ballast, mb: 100, partitions: 1000}
  - {after: 0s, do: back-up}
  - {after: 0s, do: replace-ballast}
length: 10s
expect:
  changes: 0
---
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
---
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
---
name: twin-switch
promise: >
  A planned switch between twins loses and repeats nothing under running clients, and takes less than three seconds.
source: {ballast-mb: 100, ballast-partitions: 1000}
cluster:
  controllers: 1
  topics:
    - {name: orders, partitions: 2}
    - {name: invoices, partitions: 2}
workload:
  producers:
    - {name: steady, acks: all, rate: 20}
  consumers:
    - {name: readers, members: 1}
  processors:
    - {name: billing, from: orders, to: [invoices], abort-every: 5}
steps:
  - {at: 0s, do: start-mirror}
  - {after: 60s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 1}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 2}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 3}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 4}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 5}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch, kill-at: 6}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: switch}
  - {after: 0s, do: await, until: commits}
  - {after: 0s, do: verify-mirror}
length: 20s
expect:
  switch-ms: {most: 3000, advisory: true}    # on two cores, the first switch in each direction misses it
  resets: 0
---
name: two-brokers-two-seconds-apart
promise: >
  If two of three brokers are killed two seconds apart, acks stop while min.insync.replicas is not met, and nothing
  acknowledged is lost when they return.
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
  - {after: 2s, do: kill, node: leader of orders-1, as: second}
  - {after: 4s, do: start, node: second}
  - {at: 9s, do: start, node: first}
length: 14s
expect:
  unavailable-ms: {least: 2000, most: 60000}
---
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
  lost: {least: 1, most: 5000}
  wrong-offset: any
  vanished: any
  unseen: any
  duplicated: any
  reordered: any
---
name: uploader-paused
promise: >
  A leader that is paused in an upload changes nothing when it resumes, and a sweep removes its files.
tier: {ballast-partitions: 1000, ballast-rate: 10}
cluster:
  controllers: 1
  settings:
    broker:
      remote.log.manager.task.interval.ms: 1000
      log.retention.check.interval.ms: 1000
      remote.log.sweep.interval.ms: 20000
  topics:
    - {name: orders, configs: {remote.storage.enable: true, local.retention.ms: 3000}}
workload:
  producers:
    - {name: steady, acks: all, rate: 100}
  consumers:
    - {name: reader}
steps:
  - {at: 2s, do: note, node: leader of orders-0, as: zombie}
  - {after: 0s, do: await, until: uploaded, partition: orders-0}
  - {after: 0s, do: hold-upload, partition: orders-0}
  - {after: 0s, do: pause, node: zombie}
  - {after: 0s, do: await, until: new-leader, partition: orders-0}
  - {after: 0s, do: await, until: uploaded, partition: orders-0}
  - {after: 0s, do: return-store}
  - {after: 0s, do: resume, node: zombie}
  - {after: 0s, do: await, until: ballast-in-sync}
length: 5s
expect:
  garbage: 0
