# The values of the chart. docs/operating/kubernetes.md explains how to install and operate it.

# The image in your registry, with its tag. Required.
image: ""
# Names of the secrets for that registry.
imagePullSecrets: []

# The id of a new cluster, which cannot change later. By default the nodes draw one, and keep it on their volumes.
clusterId: ""

# The number of brokers, whose ids begin at 1. The three controllers have the ids 101 to 103.
brokers: 3
# Runs three pods with both roles, and with the values under "broker". This cannot change later.
combined: false
# A set of brokers for each rack, in place of "brokers". An upgrade does not restart their pods; evict them.
#   - {rack: a, firstId: 1, brokers: 2, nodeSelector: {topology.kubernetes.io/zone: eu-1a}}
pools: []
# A rack for each of the three controllers. This cannot change later. An upgrade does not restart their pods; evict them.
#   - {rack: a, nodeSelector: {topology.kubernetes.io/zone: eu-1a}}
controllerRacks: []
# Keeps the pods of a role on different machines. Turn it off for a trial on fewer machines.
spread: true

broker:
  # The limit. The heap takes a quarter of it, because the page cache counts against it too.
  memory: 2Gi
  # The request. There is no limit.
  cpu: 250m
  # The size of each disk's volume claim. Kubernetes refuses a later change of this list, and of the class.
  disks: [100Gi]
  storageClass: ""
  nodeSelector: {}
  tolerations: []
controller:
  memory: 1Gi
  cpu: 100m
  disks: [5Gi]
  storageClass: ""
  nodeSelector: {}
  tolerations: []

tls:
  # A secret with tls.crt, tls.key (PKCS#8) and ca.crt, for all ports. Choose TLS at the install.
  secret: ""
  # The subject of that certificate, which becomes a super user.
  subject: CN=tidemark
adminPassword:
  # A secret with the key "password". It turns on logins and ACLs, and a new cluster gets the SCRAM user "admin".
  secret: ""
# Allows a new installation without adminPassword, in which every pod may read, write and delete all topics.
withoutLogin: false

external:
  # The address of each broker for clients outside of Kubernetes, by its id: {1: "kafka-1.example.com:9094"}
  hosts: {}
  # The type of each broker's Service. With NodePort, the port of the address is the node port.
  type: LoadBalancer
  annotations: {}
  # Allows these addresses without adminPassword, so that everyone who reaches them may do everything.
  withoutLogin: false

# Any keys of the nodes but their ids, roles, voters and directories: {log.retention.hours: 24}.
# super.users and config.providers add to those of the chart. Put a number of 16 or more digits in quotes.
config: {}
# More variables of the nodes, such as KAFKA_OPTS, in the form of a container's "env".
env: []
# More volumes of all nodes, such as a secret with the files of mirrors or with a trust store, in the form of a pod's
# "volumes" and of a container's "volumeMounts".
volumes: []
volumeMounts: []
# An existing service account for the brokers' pods, such as one with a role for the bucket of the cold tier.
serviceAccount: ""

# Closes the ports of replication, controllers and health to other pods.
networkPolicy: true
clusterDomain: cluster.local

monitoring:
  # The namespace whose pods may reach the health port.
  namespace: monitoring
  # Creates a PodMonitor for the Prometheus operator.
  podMonitor: false
  # A secret with the key "token". With tls.secret, only callers with this token get the metrics.
  tokenSecret: ""
  # Creates a PrometheusRule: --set-file monitoring.alerts=config/prometheus-alerts.yml
  alerts: ""
  # The labels by which your Prometheus selects both.
  labels: {}
