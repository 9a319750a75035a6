# A configuration of Prometheus for a cluster that tidemark cluster secure has secured. Copy these files beside it:
#
#   prometheus-alerts.yml   from this folder
#   nodes-ca.pem            the nodes' issuer, not the ca.pem of clients
#   health.token            it allows no changes; let only the user of Prometheus read it
#
# docs/reference/prometheus.md#a-secured-cluster says where the last two are, and when they change.
rule_files: [prometheus-alerts.yml]
scrape_configs:
  # One job for each cluster, whose name begins with "tidemark".
  - job_name: tidemark
    scheme: https
    tls_config: {ca_file: nodes-ca.pem}
    authorization: {credentials_file: health.token}
    static_configs:
      # All brokers and controllers, as tidemark cluster health-address N prints them: their certificates have these names.
      - targets: ["kafka-1:10092", "kafka-2:10092", "controller-1:10101"]
