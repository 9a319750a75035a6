# What the alerts in public collections for Kafka ask for, as far as they read metrics of brokers and controllers that
# Tidemark has. docs/operating/monitoring.md names what to use instead of the others.
groups:
  - name: customary
    rules:
      - {alert: BrokerDown, expr: up == 0}
      - {alert: BrokersMissing, expr: count(kafka_server_kafkaserver_brokerstate == 3) < 3}
      - {alert: BrokerFenced, expr: kafka_controller_kafkacontroller_fencedbrokercount > 0}
      - {alert: ActiveControllers, expr: sum(kafka_controller_kafkacontroller_activecontrollercount) != 1}
      - {alert: OfflinePartitions, expr: sum(kafka_controller_kafkacontroller_offlinepartitionscount) > 0}
      - {alert: UnderReplicated, expr: kafka_server_replicamanager_underreplicatedpartitions > 0}
      - {alert: UnderReplicatedByPartition, expr: sum by (instance) (kafka_cluster_partition_underreplicated) > 0}
      - {alert: UnderMinIsr, expr: kafka_server_replicamanager_underminisrpartitioncount > 0}
      - {alert: UnderMinIsrByPartition, expr: sum(kafka_cluster_partition_underminisr) > 0}
      - {alert: IsrShrinks, expr: "rate(kafka_server_replicamanager_isrshrinks_total[5m]) != 0"}
      - {alert: IsrExpands, expr: "rate(kafka_server_replicamanager_isrexpands_total[5m]) != 0"}
      - {alert: UncleanElections, expr: "rate(kafka_controller_controllerstats_uncleanleaderelections_total[5m]) != 0"}
      - {alert: LeadersMoved, expr: kafka_controller_kafkacontroller_preferredreplicaimbalancecount > 0}
      - {alert: OfflineLogDirectory, expr: kafka_log_logmanager_offlinelogdirectorycount > 0}
      - {alert: OfflineReplicas, expr: kafka_server_replicamanager_offlinereplicacount > 0}
      - {alert: FailedFollowers, expr: kafka_server_replicafetchermanager_failedpartitionscount > 0}
      - {alert: FollowerLag, expr: kafka_server_replicafetchermanager_maxlag > 50}
      - {alert: FollowerLagByPartition, expr: sum by (instance) (kafka_server_fetcherlagmetrics_consumerlag) > 50}
      - {alert: FailedWrites, expr: "rate(kafka_server_brokertopicmetrics_failedproducerequests_total[5m]) > 0"}
      - {alert: RequestHandlersBusy, expr: kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3}
      - {alert: NetworkThreadsBusy, expr: kafka_network_socketserver_networkprocessoravgidle_percent < 0.3}
      - {alert: MetadataErrors, expr: kafka_controller_kafkacontroller_metadataerrorcount > 0}
