# Alerts for Prometheus. Scrape the health ports of all nodes, brokers and controllers, in one job for each cluster,
# whose name begins with "tidemark", and name this file there:
#
#   rule_files: [prometheus-alerts.yml]
#   scrape_configs:
#     - job_name: tidemark
#       static_configs:
#         - targets: ["kafka-1:10092", "kafka-2:10092", "controller-1:10101"]
#
# tidemark cluster health-address N prints the address of node N. docs/reference/metrics.md explains the metrics.
groups:
  - name: tidemark
    rules:
      - alert: TidemarkNodeDown
        expr: up{job=~"tidemark.*"} == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer."
          description: "Look at the end of its log (tidemark cluster logs N) and start it again (tidemark cluster start N)."

      # A node without the metric counts as 0, so that the alert also fires if no controller is left.
      - alert: TidemarkNoActiveController
        expr: sum by (job) (kafka_controller_kafkacontroller_activecontrollercount or up{job=~"tidemark.*"} * 0) != 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has {{ $value }} active controllers, not 1."
          description: >-
            Without one, topics cannot be changed and failed leaders are not replaced. Start the controllers that are
            down: more than half of them must run. If there are more than one, the job scrapes several clusters.

      - alert: TidemarkOfflinePartitions
        expr: max by (job) (kafka_controller_kafkacontroller_offlinepartitionscount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader."
          description: >-
            They can be neither written nor read. Start the brokers that are down; tidemark cluster why TOPIC PARTITION says
            which replica a partition waits for.

      - alert: TidemarkUnderMinIsrPartitions
        expr: sum by (job) (kafka_server_replicamanager_underminisrpartitioncount) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} refuse writes with acks=all."
          description: >-
            They have fewer replicas in sync than min.insync.replicas, or fewer racks than min.insync.racks. Start the
            brokers that are down; tidemark cluster health names the partitions.

      - alert: TidemarkRacksWaived
        expr: max by (job) (tidemark_controller_racks_waivedsinceseconds) > 0
        labels: {severity: critical}
        annotations:
          summary: "Partitions of {{ $labels.job }} commit without a lost rack since {{ $value | humanizeTimestamp }}."
          description: >-
            Their new records would not survive the loss of a further site. Bring the lost brokers back; tidemark cluster
            health names the racks and the partitions.

      - alert: TidemarkUnderReplicatedPartitions
        expr: sum by (job) (kafka_server_replicamanager_underreplicatedpartitions) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} lack a replica in sync."
          description: >-
            Start the brokers that are down. If all run, one is too slow: tidemark cluster why TOPIC PARTITION says how far
            its replica is behind.

      - alert: TidemarkFencedBroker
        expr: max by (job) (kafka_controller_kafkacontroller_fencedbrokercount) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} brokers of {{ $labels.job }} are fenced and lead no partitions."
          description: >-
            tidemark cluster status names them. Start those that are down, and remove one that will not return
            (tidemark kafka cluster unregister --id N).

      # Every controller counts the elections of the whole cluster.
      - alert: TidemarkUncleanElection
        expr: max by (job) (increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} elected a leader that may lack acknowledged records."
          description: >-
            tidemark metadata dump names the partition, the replicas that were compared and the offset from which on
            records may be lost. Let the producers send them again.

      # Fires until an operator dismisses the notices, also after a restart of all nodes.
      - alert: TidemarkRecordsMayBeMissing
        expr: max by (job) (tidemark_controller_possibleloss_partitions) > 0
        labels: {severity: warning}
        annotations:
          summary: "Acknowledged records may be missing in {{ $value }} partitions of {{ $labels.job }}."
          description: >-
            tidemark loss list names the partitions and offsets. Produce the records again if they are needed, then
            run tidemark loss dismiss.

      - alert: TidemarkIsrKeepsShrinking
        expr: sum by (job) (increase(kafka_server_replicamanager_isrshrinks_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Replicas of {{ $labels.job }} have kept leaving the ISR for ten minutes."
          description: >-
            A broker or its network is too slow for the load, or a broker keeps failing. The pages /warnings and
            /problems of the brokers name the followers that fall behind.

      - alert: TidemarkDiskOffline
        expr: kafka_log_logmanager_logdirectoryoffline > 0
        labels: {severity: critical}
        annotations:
          summary: "The data directory {{ $labels.logDirectory }} of {{ $labels.instance }} is offline."
          description: >-
            The page /problems of that broker has the cause. When the disk works again, run 'tidemark disk online'; for
            a new disk see docs/operating/disks.md.

      - alert: TidemarkReplicaOutOfService
        expr: >-
          kafka_log_logmanager_offlinelogdirectorycount > 0
          unless on (job, instance) kafka_log_logmanager_logdirectoryoffline > 0
        labels: {severity: critical}
        annotations:
          summary: "A replica on {{ $labels.instance }} has stopped after an error."
          description: "The page /problems of that broker names it. Find the cause in its log, and restart the broker."

      - alert: TidemarkWritesWaitForReplicas
        expr: tidemark_server_replication_longestheldhighwatermarkms > 1000
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Writes on {{ $labels.instance }} have waited for other replicas for more than a second."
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
          summary: "Writes on {{ $labels.instance }} take at least {{ $value | humanizeDuration }} on average."
          description: "tidemark latency names the cause, such as a follower, a disk, garbage collection or a quota."

      # Brokers before 0.5 report only the average of their loops.
      - alert: TidemarkBrokerBusy
        expr: >-
          tidemark_server_eventloops_busiestidle_percent < 0.3
          or kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "An event loop of {{ $labels.instance }} is idle for only {{ $value | humanizePercentage }} of its time."
          description: >-
            Move partitions to other brokers, give a busy topic more partitions, or raise num.network.threads if the machine
            has more cores. Compression by the broker costs most: compression.type=producer avoids it.

      - alert: TidemarkGroupLags
        expr: max by (job, consumergroup, topic) (tidemark_consumergroup_lag_seconds) > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The group {{ $labels.consumergroup }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}."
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
            {{ $labels.consumergroup }} has not read.
          description: >-
            Set the topic's retention.ms to -1 until the group has caught up. A retention that nobody has set waits for a
            live group by itself, but only until a disk is 80 % full.

      # Needs backups with --every. If a scheduler starts them, compare the age with your own limit.
      - alert: TidemarkBackupOverdue
        expr: max by (job) (tidemark_controller_backup_ageseconds and tidemark_controller_backup_overdue > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old."
          description: "Check that tidemark backup create runs, and read its output."

      - alert: TidemarkBackupIncomplete
        expr: max by (job) (tidemark_controller_backup_incomplete) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The last backup of {{ $labels.job }} is incomplete."
          description: "Mend the cause that tidemark backup create printed, and back up again."

      - alert: TidemarkMirrorBehind
        expr: >-
          max by (job, mirror) (tidemark_server_mirror_problems > 0 or tidemark_server_mirror_delayseconds > 300
          or tidemark_server_mirror_delayknown == 0 or tidemark_server_mirror_groupoffsetsageseconds > 1200)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The mirror {{ $labels.mirror }} of {{ $labels.job }} does not keep up with its source."
          description: "tidemark mirror status names the cause."

      - alert: TidemarkTierStuck
        expr: >-
          tidemark_server_tier_storefailingseconds + tidemark_server_tier_delayedpartitions
          + tidemark_server_tier_faultypartitions > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot upload to the cold tier, or cannot read from it."
          description: "tidemark tier status names the cause. Watch the disks: they fill while uploads wait."

      - alert: TidemarkMetadataDiffers
        expr: tidemark_controller_metadatalog_differs > 0 or tidemark_server_metadata_differs > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} holds other metadata than a controller, and is not repaired yet."
          description: >-
            A repair needs a majority of controllers that agree: start those that are down. tidemark cluster health
            names any other obstacle.

      - alert: TidemarkMetadataRepaired
        expr: >-
          delta(tidemark_controller_metadatalog_repairs[60m]) > 0 or delta(tidemark_server_metadata_repairs[60m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} held other metadata than the majority of the controllers, and has replaced it."
          description: >-
            This is a fault of Tidemark or of the machine: report it with the node's log. tidemark metadata why shows
            when it happened.

      - alert: TidemarkMetadataError
        expr: max by (job) (kafka_controller_kafkacontroller_metadataerrorcount) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} entries in the metadata log of {{ $labels.job }} had no effect."
          description: >-
            Such commands are repeated, so nothing is lost unless a node's metadata has differed too. This is a bug of
            Tidemark: report it with the log of the controllers. The alert ends when the controllers are restarted.
