{{/* The keys that the chart sets, as a YAML map. Takes the list of the root and a set. Kubernetes replaces $(NAME). */}}
{{- define "tidemark.keys" }}
{{- $root := first . }}{{ $set := last . }}{{ $values := $root.Values }}
{{- $domain := include "tidemark.domain" $root }}
{{- $host := print "$(POD_NAME)." $domain }}
{{- $nodes := empty $values.tls.secret | ternary "PLAINTEXT" "SSL" }}
{{- $clients := empty $values.adminPassword.secret | ternary $nodes "SASL_SSL" }}
{{- $voters := list }}
{{- range $id, $pod := include "tidemark.pods" (list $root "controller") | fromYaml }}
{{- $voters = append $voters (printf "%s@%s.%s:9093" $id $pod $domain) }}
{{- end }}
process.roles: {{ $set.roles }}
controller.quorum.voters: {{ join "," $voters }}
controller.listener.names: CONTROLLER
listener.security.protocol.map: CONTROLLER:{{ $nodes }},NODES:{{ $nodes }},CLIENTS:{{ $clients }}{{ if $values.external.hosts }},EXTERNAL:{{ $clients }}{{ end }}
# The top of a volume belongs to root, and may have lost+found.
log.dirs: {{ range $i, $_ := (get $values $set.component).disks }}{{ if $i }},{{ end }}{{ include "tidemark.disk" $i }}/log{{ end }}
health.port: "10092"
default.replication.factor: "3"
min.insync.replicas: "2"
{{- with $set.pool }}
broker.rack: {{ quote .rack }}
{{- end }}
{{- if eq $set.component "broker" }}
listeners: CLIENTS://:9092,NODES://:9091{{ if $values.external.hosts }},EXTERNAL://:9094{{ end }}
advertised.listeners: CLIENTS://{{ $host }}:9092,NODES://{{ $host }}:9091
{{- if $values.external.hosts }},EXTERNAL://${chart:EXTERNAL_$(KAFKA_NODE_ID)}
config.providers: chart
config.providers.chart.class: org.apache.kafka.common.config.provider.EnvVarConfigProvider
{{- end }}
inter.broker.listener.name: NODES
console.listener: CLIENTS
{{- $service := print $root.Release.Name "." $root.Release.Namespace }}
console.allowed.hosts: {{ $root.Release.Name }},{{ $service }},{{ $service }}.svc,{{ $service }}.svc.{{ $values.clusterDomain }}
{{- if $values.tls.secret }}
listener.name.nodes.ssl.client.auth: required
{{- end }}
{{- if $values.adminPassword.secret }}
sasl.enabled.mechanisms: SCRAM-SHA-512
{{- end }}
{{- end }}
{{- if $values.tls.secret }}
ssl.keystore.type: PEM
ssl.keystore.location: /etc/tidemark/tls
ssl.truststore.type: PEM
ssl.truststore.location: /etc/tidemark/tls/ca.crt
listener.name.controller.ssl.client.auth: required
health.ssl: "true"
{{- end }}
{{- if $values.adminPassword.secret }}
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: {{ print "User:admin;User:" $values.tls.subject | quote }}
{{- end }}
{{- if $values.monitoring.tokenSecret }}
health.token.file: /etc/tidemark/monitoring/token
{{- end }}
{{- end }}

{{/* Those keys and the user's as variables of the image, and then the user's own variables. Takes the same list. */}}
{{- define "tidemark.variables" }}
{{- $keys := include "tidemark.keys" . | fromYaml }}
{{- range $key, $value := (first .).Values.config }}
{{- /* Kubernetes reads $$ as $. */}}
{{- $text := include "tidemark.text" $value | replace "$" "$$" }}
{{- with get (dict "super.users" ";" "config.providers" ",") $key }}
{{- $text = list (get $keys $key) $text | compact | join . }}
{{- end }}
{{- $_ := set $keys $key $text }}
{{- end }}
{{- $variables := list }}
{{- range $key, $text := $keys }}
{{- $variables = append $variables (dict "name" ($key | replace "_" "__" | replace "-" "___" | replace "." "_" | upper | print "KAFKA_") "value" $text) }}
{{- end }}
{{- range concat $variables ((first .).Values.env | default list) }}
{{- /* The value clusterId names the id. These variables have no effect in the chart, so an upgrade keeps the id. */}}
{{- if not (regexMatch "^KAFKA_(KRAFT_)?CLUSTER_ID$" .name) }}
{{- if or .valueFrom (kindIs "invalid" .value) }}
- {{ toJson . }}
{{- else }}
- {name: {{ quote .name }}, value: {{ include "tidemark.text" .value | quote }}}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
