# A soak: all kinds of clients, and faults that the seed chooses. --minutes and --seed replace the values here.
# It needs root, Python with fusepy, SeaweedFS, loop devices, xfs_io and jcmd.
name: everything
promise: >
  Under overlapping faults and operations of every kind, clients of every kind lose and repeat nothing, the cluster
  recovers each time, nothing grows without cause, and the last backup restores.
soak: {seed: 1}
length: 300s
cluster:
  racks: {east: [1, 2, 101], west: [3, 102], witness: [103]}
  # These shorten what takes days by default, so that it happens many times in a run.
  settings:
    all:
      ssl.reload.interval.ms: 1000
    controller:
      min.insync.racks: 2
      # This is short, so that the longer faults of broker 3 begin a waiver.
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
      # No client may stall for three minutes, so none outlives these.
      offsets.retention.minutes: 3
      producer.id.expiration.ms: 180000
      transactional.id.expiration.ms: 180000
      offsets.retention.check.interval.ms: 15000
      producer.id.expiration.check.interval.ms: 15000
      transaction.remove.expired.transaction.cleanup.interval.ms: 15000
      share.coordinator.state.topic.prune.interval.ms: 15000
      share.coordinator.snapshot.update.records.per.snapshot: 100
      # Each new coordinator begins the sessions anew. Here that happens so often that a member which could not leave its
      # group would never reach the usual 45 s, and would keep its partitions.
      group.consumer.session.timeout.ms: 15000
      group.consumer.min.session.timeout.ms: 15000
      # All nodes share one machine, and each of these partitions rolls as often as any other.
      offsets.topic.num.partitions: 3
      transaction.state.log.num.partitions: 3
