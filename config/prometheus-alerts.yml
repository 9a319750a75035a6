# Alerts for Prometheus. Scrape the health ports of all nodes, brokers and controllers, in one job for each cluster,
# whose name begins with "tidemark", and name this file there:
#
#   rule_files: [prometheus-alerts.yml]
#   scrape_configs:
#     - job_name: tidemark
#       static_configs:
#         - targets: ["kafka-1:10092", "kafka-2:10092", "controller-1:10101"]
#
# tidemark cluster health-address N prints the address of node N.
# For a secured cluster, start from prometheus-secured.yml.
#
# Every problem and warning of tidemark cluster health has an alert here; docs/reference/alerts.md lists them. Page for
# the severity critical. A warning can wait for the morning, and info is a setting that may be intended.
groups:
  - name: tidemark
    rules:
      - alert: TidemarkNodeDown
        expr: up{job=~"tidemark.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer. See docs/operating/troubleshooting.md#a-node-has-shut-down"
          description: >-
            Look at the end of its log (tidemark cluster logs N) and start it again (tidemark cluster start N). If it
            runs, the page of targets in Prometheus says why the scrape fails, such as for an old token.

      # A node without the metric counts as 0, so that the alert also fires if no controller is left.
      - alert: TidemarkNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount or up{job=~"tidemark.*"} * 0) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.job }} has {{ $value }} active controllers, not 1.
            See docs/operating/controllers.md#a-majority-is-lost
          description: >-
            Without one, topics cannot be changed and failed leaders are not replaced. Start the controllers that are
            down: more than half of them must run. If there are more than one, the job scrapes several clusters.

      - alert: TidemarkOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions of {{ $labels.job }} have no leader.
            See docs/operating/troubleshooting.md#a-partition-has-no-leader
          description: >-
            They can be neither written nor read. Start the brokers that are down; tidemark cluster why TOPIC PARTITION says
            which replica a partition waits for.

      - alert: TidemarkUnderMinIsrPartitions
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $value }} partitions of {{ $labels.job }} refuse writes with acks=all.
            See docs/operating/troubleshooting.md#writes-are-refused
          description: >-
            They have fewer replicas in sync than min.insync.replicas, or fewer racks than min.insync.racks. Start the
            brokers that are down; tidemark cluster health names the partitions.

      - alert: TidemarkRacksWaived
        expr: max by (job) (tidemark_controller_racks_waivedsinceseconds) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            Partitions of {{ $labels.job }} commit without a lost rack since {{ $value | humanizeTimestamp }}.
            See docs/operating/sites.md#when-a-site-is-lost
          description: >-
            Their new records would not survive the loss of a further site. Bring the lost brokers back; tidemark cluster
            health names the racks and the partitions.

      - alert: TidemarkUnderReplicatedPartitions
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value }} partitions of {{ $labels.job }} lack a replica in sync.
            See docs/operating/troubleshooting.md#writes-are-refused
          description: >-
            Start the brokers that are down. If all run, one is too slow: tidemark cluster why TOPIC PARTITION says how far
            its replica is behind.

      - alert: TidemarkFencedBroker
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value }} brokers of {{ $labels.job }} are fenced and lead no partitions. See docs/operating/brokers.md
          description: >-
            tidemark cluster status names them. Start those that are down, and remove one that will not return
            (tidemark kafka cluster unregister --id N).

      # Every controller counts the elections of the whole cluster.
      - alert: TidemarkUncleanElection
        expr: max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} elected a leader that may lack acknowledged records. See docs/operating/loss.md"
          description: >-
            tidemark metadata dump names the partition, the replicas that were compared and the offset from which on
            records may be lost. Let the producers send them again.

      # Fires until an operator dismisses the notices, also after a restart of all nodes.
      - alert: TidemarkRecordsMayBeMissing
        expr: max by (job) (tidemark_controller_possibleloss_partitions) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Acknowledged records may be missing in {{ $value }} partitions of {{ $labels.job }}.
            See docs/operating/loss.md
          description: >-
            tidemark loss list names the partitions and offsets. Produce the records again if they are needed, then
            run tidemark loss dismiss.

      - alert: TidemarkIsrKeepsShrinking
        expr: sum by (job) (increase(kafka_server_replicamanager_isrshrinks_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Replicas of {{ $labels.job }} have kept leaving the ISR for ten minutes. See docs/operating/latency.md
          description: >-
            A broker or its network is too slow for the load, or a broker keeps failing. The pages /warnings and
            /problems of the brokers name the followers that fall behind.

      - alert: TidemarkDiskOffline
        expr: kafka_log_logmanager_logdirectoryoffline > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            The data directory {{ $labels.logDirectory }} of {{ $labels.instance }} is offline.
            See docs/operating/disks.md#a-disk-fails
          description: >-
            The page /problems of that broker has the cause. When the disk works again, run 'tidemark disk online'; for
            a new disk see docs/operating/disks.md.

      - alert: TidemarkReplicaOutOfService
        expr: >-
          (kafka_log_logmanager_offlinelogdirectorycount > 0
          or on (job, instance) tidemark_health_findings{kind="replica-out-of-service"} > 0)
          unless on (job, instance) kafka_log_logmanager_logdirectoryoffline > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A replica on {{ $labels.instance }} has stopped after an error.
            See docs/operating/troubleshooting.md#a-partition-is-out-of-service
          description: "The page /problems of that broker names it. Find the cause in its log, and restart the broker."

      - alert: TidemarkWritesWaitForReplicas
        expr: tidemark_server_replication_longestheldhighwatermarkms > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            Writes on {{ $labels.instance }} have waited for other replicas for more than a second.
            See docs/operating/troubleshooting.md#writes-are-slow
          description: >-
            Producers with acks=all wait that long, and consumers do not see the records yet. The page /warnings of that
            broker names the partition and what holds it.

      # The time of slow writes, spread over all writes. Unlike Kafka's TotalTimeMs, it includes the hold of a quota.
      - alert: TidemarkSlowWrites
        expr: >-
          sum by (job, instance) (rate(tidemark_slow_request_seconds_total{request="Produce"}[2m]))
          / sum by (job, instance) (rate(kafka_network_requestmetrics_requests_total{request="Produce"}[2m]) > 0) > 0.1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Writes on {{ $labels.instance }} take at least {{ $value | humanizeDuration }} on average.
            See docs/operating/latency.md
          description: "tidemark latency names the cause, such as a follower, a disk, garbage collection or a quota."

      # Brokers before 0.5 report only the average of their loops.
      - alert: TidemarkBrokerBusy
        expr: >-
          tidemark_server_eventloops_busiestidle_percent < 0.3
          or kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            An event loop of {{ $labels.instance }} is idle for only {{ $value | humanizePercentage }} of its time.
            See docs/operating/balance.md
          description: >-
            Move partitions to other brokers, give a busy topic more partitions, or raise num.network.threads if the machine
            has more cores. Compression by the broker costs most: compression.type=producer avoids it.

      - alert: TidemarkGroupLags
        expr: max by (job, consumergroup, topic) (tidemark_consumergroup_lag_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}.
            See docs/operating/lag.md
          description: >-
            tidemark group lag names the cause. Start or add consumers, or delete a group that nobody uses any more.

      # Less than a fifth of retention.ms is left.
      - alert: TidemarkRetentionReachesGroup
        expr: >-
          min by (job, consumergroup, topic)
          (tidemark_consumergroup_retention_margin_seconds < tidemark_consumergroup_lag_seconds / 4)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            In {{ $value | humanizeDuration }}, retention may delete records of {{ $labels.topic }} that the group
            {{ $labels.consumergroup }} has not read. See docs/operating/lag.md
          description: >-
            Set the topic's retention.ms to -1 until the group has caught up. A retention that nobody has set waits for a
            live group by itself, but only until a disk is 80 % full.

      # Needs backups with --every. If a scheduler starts them, compare the age with your own limit.
      - alert: TidemarkBackupOverdue
        expr: max by (job) (tidemark_controller_backup_ageseconds and tidemark_controller_backup_overdue > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old. See docs/operating/backup.md
          description: "Check that tidemark backup create runs, and read its output."

      - alert: TidemarkBackupIncomplete
        expr: max by (job) (tidemark_controller_backup_incomplete) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The last backup of {{ $labels.job }} is incomplete.
            See docs/operating/troubleshooting-copies.md#a-backup-has-failed
          description: "Mend the cause that tidemark backup create printed, and back up again."

      - alert: TidemarkMirrorBehind
        expr: >-
          max by (job, mirror) (tidemark_server_mirror_problems > 0 or tidemark_server_mirror_delayseconds > 300
          or tidemark_server_mirror_delayknown == 0 or tidemark_server_mirror_groupoffsetsageseconds > 1200)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The mirror {{ $labels.mirror }} of {{ $labels.job }} does not keep up with its source.
            See docs/operating/troubleshooting-copies.md#a-mirror-has-stopped
          description: "tidemark mirror status names the cause."

      - alert: TidemarkTierStuck
        expr: >-
          tidemark_server_tier_storefailingseconds + tidemark_server_tier_delayedpartitions
          + tidemark_server_tier_faultypartitions > 0
          or on (job, instance) tidemark_health_findings{kind="tier-store-missing"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} cannot upload to the cold tier, or cannot read from it.
            See docs/operating/tier.md#watch-it
          description: "tidemark tier status names the cause. Watch the disks: they fill while uploads wait."

      - alert: TidemarkMetadataDiffers
        expr: >-
          tidemark_controller_metadatalog_differs > 0 or tidemark_server_metadata_differs > 0
          or on (job, instance) tidemark_health_findings{kind="metadata-differs"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} holds other metadata than a controller, and is not repaired yet.
            See docs/operating/controllers.md#a-node-holds-other-metadata
          description: >-
            A repair needs a majority of controllers that agree: start those that are down. tidemark cluster health
            names any other obstacle.

      - alert: TidemarkMetadataRepaired
        expr: >-
          delta(tidemark_controller_metadatalog_repairs[60m]) > 0 or delta(tidemark_server_metadata_repairs[60m]) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} held other metadata than the majority of the controllers, and has replaced it.
            See docs/operating/controllers.md#a-node-holds-other-metadata
          description: >-
            This is a fault of Tidemark or of the machine: report it with the node's log. tidemark metadata why
            --entries shows when it happened.

      - alert: TidemarkMetadataError
        expr: max by (job) (kafka_controller_kafkacontroller_metadataerrorcount) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $value }} entries in the metadata log of {{ $labels.job }} had no effect. See docs/operating/bundle.md
          description: >-
            Such commands are repeated, so nothing is lost unless a node's metadata has differed too. This is a bug of
            Tidemark: report it with the log of the controllers. The alert ends when the controllers are restarted.

  # Most of these alerts read the findings that each node counts. "unless ALERTS" keeps one quiet while its usual cause
  # has an alert.
  - name: tidemark-findings
    rules:
      - alert: TidemarkNodeStuck
        expr: >-
          kafka_server_replicafetchermanager_deadthreadcount > 0
          or on (job, instance) tidemark_health_findings{kind="node-stuck"} > 0
          unless on (job, instance) ALERTS{alertname="TidemarkDiskOffline"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.instance }} runs, but an event loop or a disk hangs. Restart it.
            See docs/reference/health.md#problems
          description: >-
            Clients cannot use some of its partitions. Run tidemark cluster bundle first, which keeps its threads for a
            report.

      - alert: TidemarkNodeNotReady
        expr: >-
          tidemark_health_findings{kind="node-not-ready"} > 0
          unless on (job) ALERTS{alertname=~"Tidemark(NoActiveController|FencedBroker|MetadataDiffers)"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} runs, but is not ready. See docs/operating/troubleshooting.md#a-node-does-not-start
          description: >-
            Its page /readyz has its state. It may be unable to reach the controllers, or its stop may hang.

      - alert: TidemarkNoBroker
        expr: >-
          max by (job) (kafka_controller_kafkacontroller_activebrokercount
          + kafka_controller_kafkacontroller_fencedbrokercount) == 0
          unless on (job) ALERTS{alertname=~"Tidemark(NodeDown|NoActiveController)"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no broker. See docs/operating/troubleshooting.md#a-node-does-not-start"
          description: "Start the brokers. If they run, their logs say why they cannot register."

      - alert: TidemarkDuplicateBroker
        expr: max by (job) (tidemark_health_findings{kind="duplicate-broker"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A second process of {{ $labels.job }} tries to register with the id of a running broker.
            See docs/reference/health.md#problems
          description: "Stop that process, or give it another node.id. tidemark cluster health names it."

      - alert: TidemarkControllerDirectoryLost
        expr: tidemark_health_findings{kind="controller-directory-lost"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            The controller {{ $labels.instance }} has lost its directory, and cannot start again.
            See docs/operating/controllers.md#change-the-members
          description: "Replace it with tidemark cluster quorum replace N."

      - alert: TidemarkControllerBehind
        expr: >-
          max by (job) (tidemark_health_findings{kind=~"controller-silent|controller-behind"}) > 0
          unless on (job) ALERTS{alertname=~"Tidemark(NodeDown|MetadataDiffers)"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A controller of {{ $labels.job }} does not keep up with the active one.
            See docs/operating/controllers.md#change-the-members
          description: >-
            tidemark cluster health names it. Check its network and its disk, restart it, and replace it if that does
            not help.

      # There are more digests than indices only if two controllers differ at the same index. From metadata level 7 on
      # they notice and repair that themselves.
      - alert: TidemarkControllersDiffer
        expr: >-
          max_over_time((
          count by (job) (count_values by (job) ("value", tidemark_controller_metadatalog_digest))
          > count by (job) (count_values by (job) ("value", tidemark_controller_metadatalog_digestindex))
          )[10m:1m])
          unless on (job) ALERTS{alertname=~"Tidemark(MetadataDiffers|MetadataRepaired)"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Controllers of {{ $labels.job }} have applied the same entries, but hold different metadata.
            See docs/reference/health.md#problems
          description: >-
            Stop the one whose digest in tidemark cluster status --json differs from the majority's, and bring it back
            with an empty directory.

      - alert: TidemarkQuorumMembersDiffer
        expr: >-
          max by (job) (tidemark_controller_metadatalog_membersdigest)
          != min by (job) (tidemark_controller_metadatalog_membersdigest)
          unless on (job) ALERTS{alertname="TidemarkControllerBehind"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The controllers of {{ $labels.job }} disagree on the members of the quorum.
            See docs/operating/controllers.md#change-the-members
          description: >-
            tidemark cluster health names them. Restart the one that is wrong, and replace it if that does not help.
            Stop a controller that you have removed.

      - alert: TidemarkDiskFull
        expr: >-
          tidemark_log_datadirectory_refusesclients > 0
          or on (job, instance) tidemark_health_findings{kind="disk-full"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            A disk of {{ $labels.instance }} is full, so the broker refuses records.
            See docs/operating/storage.md#a-full-disk
          description: >-
            Lower the retention of a topic, or delete topics: that frees space within seconds. tidemark cluster health
            names the largest.

      - alert: TidemarkDiskFullSoon
        expr: >-
          predict_linear(tidemark_log_datadirectory_freebytes[30m], 2 * 3600)
          < tidemark_log_datadirectory_reservebytes
          and on (job, instance) tidemark_health_findings{kind="disk-filling"} > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            At this rate, a disk of {{ $labels.instance }} is full within two hours.
            See docs/operating/storage.md#a-full-disk
          description: >-
            The broker will then refuse records. Lower the retention of a topic, move partitions, or add space.

      - alert: TidemarkDiskFilling
        expr: >-
          tidemark_health_findings{kind="disk-filling"} > 0
          unless on (job, instance) ALERTS{alertname=~"Tidemark(DiskFullSoon|DiskFull)"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Less than a tenth of a volume of {{ $labels.instance }} is free. See docs/operating/storage.md#a-full-disk
          description: >-
            Lower the retention of a topic, move partitions, or add space. tidemark cluster health names the volume, and
            also says if its free space cannot be read.

      - alert: TidemarkReplicasWaitForRoom
        expr: >-
          max without (kind) (tidemark_health_findings{kind=~"copy-waits-for-room|replicas-not-rebuilt"}) > 0
          unless on (job, instance) ALERTS{alertname=~"Tidemark(DiskOffline|DiskFull|DiskFullSoon)"}
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            Replicas on {{ $labels.instance }} wait for a disk with room.
            See docs/operating/disks.md#no-copy-fills-a-disk
          description: >-
            tidemark cluster health names them. Free space, replace the disk that has failed, or reassign the
            partitions.

      - alert: TidemarkRecordsDamaged
        expr: tidemark_health_findings{kind="records-damaged"} > 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: >-
            Records on {{ $labels.instance }} are damaged, and are not repaired yet.
            See docs/operating/storage.md#damaged-records
          description: >-
            tidemark cluster health names the partition and the offsets. Start the brokers that have its other replicas,
            and check the disk.

      - alert: TidemarkCoordinatorFails
        expr: >-
          tidemark_health_findings{kind="coordinator-fails"} > 0
          unless on (job, instance) ALERTS{alertname=~"Tidemark(RecordsDamaged|ReplicaOutOfService|DiskOffline)"}
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            A coordinator on {{ $labels.instance }} cannot load its groups or transactions.
            See docs/operating/storage.md#damaged-records
          description: "Their clients cannot work. tidemark cluster health names the partition and the cause."

      - alert: TidemarkRecordsSetAside
        expr: tidemark_health_findings{kind="records-set-aside"} > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} has set records aside that may have been acknowledged.
            See docs/operating/recovery.md#records-that-were-set-aside
          description: >-
            Produce them again if they are needed, then delete the directory that tidemark cluster health names.

      - alert: TidemarkOldCopyOfLog
        expr: tidemark_health_findings{kind="old-copy"} > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} keeps an old copy of a log, which may have records that the present log lacks.
            See docs/operating/disks.md#a-disk-fails
          description: "Save the records if they are needed, then delete the folder that tidemark cluster health names."

      - alert: TidemarkDeletedTopicPurgedEarly
        expr: max by (job) (tidemark_health_findings{kind="early-purge"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has purged a deleted topic before its time. See docs/operating/undo.md"
          description: "That topic cannot be brought back. tidemark cluster health names it and the cause."

      - alert: TidemarkMemoryShort
        expr: tidemark_health_findings{kind="memory-short"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is short of memory outside its heap. See docs/reference/memory.md#a-shortage"
          description: "Its clients wait. tidemark cluster health says what to raise."

      - alert: TidemarkBrokerSlow
        expr: >-
          max without (kind) (tidemark_health_findings{kind=~"broker-slow|heartbeats-late"}) > 0
          unless on (job) ALERTS{alertname="TidemarkNoActiveController"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            The disk, the process or the heartbeats of {{ $labels.instance }} keep stalling.
            See docs/operating/latency.md
          description: >-
            It may be fenced. tidemark cluster health names the symptom; check its disk, its memory, its processors and
            its network.

      - alert: TidemarkClockWrong
        expr: max by (job) (tidemark_health_findings{kind="clock-wrong"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A clock in {{ $labels.job }} is wrong, or cannot be confirmed. See docs/operating/clocks.md"
          description: "Retention may wait meanwhile. Correct the clock of the node that tidemark cluster health names."

      - alert: TidemarkRackTooFar
        expr: max by (job) (tidemark_health_findings{kind="rack-too-far"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A rack of {{ $labels.job }} is too far for the timeouts. See docs/operating/sites.md#distance"
          description: "Raise the timeouts to the values that tidemark cluster health names, or mend the link."

      - alert: TidemarkLimitNear
        expr: max by (job) (tidemark_health_findings{kind="limit-near"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has used nine tenths of a limit. See docs/reference/limits.md"
          description: >-
            At the limit, new topics, groups or producers are refused. tidemark cluster health names the limit and its
            remedy.

      - alert: TidemarkIsrChangePending
        expr: >-
          tidemark_health_findings{kind="isr-change-pending"} > 0
          unless on (job) ALERTS{alertname="TidemarkNoActiveController"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The controllers do not decide an ISR change of {{ $labels.instance }}.
            See docs/operating/troubleshooting.md#writes-are-slow
          description: >-
            tidemark cluster why TOPIC PARTITION shows the change. Check the broker's link to the controllers.

      - alert: TidemarkFollowerFallsBehind
        expr: >-
          max by (job) (tidemark_health_findings{kind="follower-behind"}) > 0
          unless on (job) ALERTS{alertname=~"Tidemark(UnderReplicatedPartitions|IsrKeepsShrinking)"}
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A follower in {{ $labels.job }} falls behind its leaders. See docs/operating/latency.md"
          description: >-
            tidemark cluster health names the broker. Check its disk and its network, or move partitions away from it.

      # Raise the 300,000 ms if your transactions are meant to last longer, as with rare checkpoints of Flink.
      - alert: TidemarkTransactionBlocksReaders
        expr: >-
          max by (job) (tidemark_server_transactions_longestheldstableoffsetms > 300000
          or tidemark_health_findings{kind="markers-wait"} > 0)
          unless on (job) ALERTS{alertname=~"Tidemark(OfflinePartitions|UnderMinIsrPartitions|CoordinatorFails)"}
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            A transaction in {{ $labels.job }} keeps read_committed consumers from advancing.
            See docs/transactions.md#why-does-a-consumer-not-advance
          description: >-
            tidemark cluster health names the partition, and tidemark cluster why TOPIC PARTITION the transaction. End
            it with tidemark kafka transactions forceTerminateTransaction.

      - alert: TidemarkQueueStuck
        expr: max by (job) (tidemark_health_findings{kind="queue-stuck"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "A queue in {{ $labels.job }} cannot finish some records. See docs/queues.md"
          description: >-
            tidemark cluster health names the group and the cause. Let its members accept or reject these records, or
            give it dead letters.

      - alert: TidemarkQuotaHoldsClient
        expr: max by (job) (tidemark_health_findings{kind="quota-holds-client"}) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "A quota of {{ $labels.job }} holds a client most of the time. See docs/operating/security.md#quotas"
          description: "tidemark cluster health names the client. Raise its quota, unless that is intended."

      - alert: TidemarkCompactionFails
        expr: >-
          max by (job) (tidemark_health_findings{kind="compaction-fails"} > 0
          unless on (job, instance) ALERTS{alertname=~"Tidemark(DiskFull|RecordsDamaged)"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            A partition of {{ $labels.job }} cannot be compacted, so its log grows.
            See docs/reference/storage.md#compaction
          description: >-
            tidemark cluster health names the partition and the error. The broker retries by itself once the cause is
            mended.

      - alert: TidemarkTombstonesOverdue
        expr: >-
          max by (job) (tidemark_health_findings{kind="tombstones-overdue"}) > 0
          unless on (job) ALERTS{alertname=~"Tidemark(UnderReplicatedPartitions|CompactionFails|RecordsDamaged)"}
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: >-
            Deleted keys stay in {{ $labels.job }} beyond delete.retention.ms.
            See docs/operating/storage.md#deleted-keys
          description: "tidemark cluster health names the replica or the records that hold them back."

      - alert: TidemarkRetentionWaits
        expr: >-
          max by (job) (tidemark_health_findings{kind="retention-waits"}) > 0
          unless on (job) ALERTS{alertname="TidemarkRetentionReachesGroup"}
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            Retention in {{ $labels.job }} waits for a group that is days behind.
            See docs/operating/default-retention.md
          description: >-
            It waits only until a disk is 80 % full. Let the group that tidemark cluster health names catch up, delete
            its offsets, or add space.

      # The certificates of a cluster usually expire together, so they share one alert. Lower both limits if yours are
      # meant to live for less than 30 days.
      - alert: TidemarkCertificateExpires
        expr: 7 * 86400 <= min by (job) (tidemark_certificate_expires_seconds) < 30 * 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            A certificate of {{ $labels.job }} expires in {{ $value | humanizeDuration }}.
            See docs/operating/security.md#renew-certificates
          description: >-
            Run tidemark cluster secure rotate, or replace your own files. If a timer should have done that, read its
            log.

      - alert: TidemarkCertificateExpiresSoon
        expr: min by (job) (tidemark_certificate_expires_seconds) < 7 * 86400
        labels: {severity: critical}
        annotations:
          summary: >-
            A certificate of {{ $labels.job }} has {{ $value | humanizeDuration }} left; then its connections fail.
            See docs/operating/security.md#renew-certificates
          description: >-
            Run tidemark cluster secure rotate, or replace your own files. If a timer should have done that, read its
            log.

      - alert: TidemarkCertificateRefused
        expr: tidemark_health_findings{kind="certificate-refused"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.instance }} cannot use its new certificate files, and would not start with them.
            See docs/operating/own-certificates.md
          description: "It goes on with the old ones. tidemark cluster health names the file and the cause."

      - alert: TidemarkHandshakeFails
        expr: >-
          max by (job) (tidemark_health_findings{kind="handshake-fails"}) > 0
          unless on (job) ALERTS{alertname="TidemarkCertificateExpiresSoon"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The active controller of {{ $labels.job }} cannot complete a TLS handshake with a broker.
            See docs/operating/own-certificates.md#controllers
          description: "tidemark cluster health names the broker and the cause."

      - alert: TidemarkSecurityGap
        expr: max by (job) (tidemark_health_findings{kind="security-gap"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The file of a node in {{ $labels.job }} leaves a secret or the ACLs unprotected.
            See docs/operating/own-certificates.md
          description: "tidemark cluster health names the key or the file, and the remedy."

      - alert: TidemarkPortOpen
        expr: max by (job) (tidemark_health_findings{kind="port-open"}) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: >-
            Other machines reach a port of {{ $labels.job }} without encryption or a login.
            See docs/operating/production.md#network
          description: "Run tidemark cluster secure, or let a firewall admit only the machines that need the port."

      - alert: TidemarkMinIsrTooHigh
        expr: max by (job) (tidemark_health_findings{kind="min-isr-too-high"}) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: >-
            A topic of {{ $labels.job }} has fewer replicas than its min.insync.replicas.
            See docs/operating/troubleshooting.md#writes-are-refused
          description: >-
            The loss of any replica stops its writes. Add replicas to the topic that tidemark cluster health names, or
            lower the value.

      - alert: TidemarkRacksAtRisk
        expr: max by (job) (tidemark_health_findings{kind="racks-at-risk"}) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: >-
            Topics of {{ $labels.job }} would not survive the loss of a rack, although they ask for it.
            See docs/operating/sites.md#what-would-a-loss-cost
          description: >-
            tidemark cluster racks shows the cost. Reassign the partitions, or check the brokers' broker.rack.

      # The files disagree during a rolling restart that changes them.
      - alert: TidemarkFilesDisagree
        expr: max by (job) (tidemark_health_findings{kind="files-disagree"}) > 0
        for: 60m
        labels: {severity: warning}
        annotations:
          summary: >-
            The nodes' files in {{ $labels.job }} disagree, or a request overrides one.
            See docs/reference/cluster-defaults.md#files-that-disagree
          description: >-
            tidemark cluster health names the key and the nodes. Give them one value, and restart those that change.

      # A node sees only changes of its own file. A job of yours can report the others.
      - alert: TidemarkRollPending
        expr: max by (job) (tidemark_health_findings{kind="roll-pending"}) > 0
        for: 60m
        labels: {severity: info}
        annotations:
          summary: "Nodes of {{ $labels.job }} await a restart. See docs/reference/alerts.md#a-pending-roll"
          description: "tidemark cluster diff shows how. Apply the change with tidemark cluster roll."

      - alert: TidemarkSettingWithoutEffect
        expr: max by (job) (tidemark_health_findings{kind="setting-without-effect"}) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: "A stored setting of {{ $labels.job }} has no effect. See docs/reference/health.md#warnings"
          description: "Change or delete the setting that tidemark cluster health names."
