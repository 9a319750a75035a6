{{- /* Refuses the combinations of values that the schema cannot explain. */}}
{{- $values := .Values }}
{{- if and $values.combined (or $values.pools (ne (int $values.brokers) 3)) }}
{{- fail "combined=true runs exactly three nodes; remove \"brokers\" and \"pools\"" }}
{{- else if and $values.adminPassword.secret (not $values.tls.secret) }}
{{- fail "adminPassword.secret needs tls.secret, because the nodes know each other by their certificate" }}
{{- else if and $values.external.hosts (not $values.adminPassword.secret) (not $values.external.withoutLogin) }}
{{- fail "external.hosts would open the cluster to everyone; set adminPassword.secret, or external.withoutLogin=true" }}
{{- else if and $values.monitoring.podMonitor $values.adminPassword.secret (not $values.monitoring.tokenSecret) }}
{{- fail "with adminPassword.secret, monitoring.podMonitor needs monitoring.tokenSecret" }}
{{- else if lt (include "tidemark.pods" (list . "broker") | fromYaml | len) 3 }}
{{- fail "the pools need at least three brokers with different ids, because topics have three replicas" }}
{{- end }}
{{- $taken := list }}
{{- range include "tidemark.sets" . | fromYamlArray }}
{{- $taken = concat $taken (list .name) (untilStep (int .first) (add .first .count | int) 1) }}
{{- if ne (len $taken) (len (uniq $taken)) }}
{{- fail (print .name " repeats a rack or a node id; give each pool its own, and leave 101 to 103 to the controllers") }}
{{- else if gt (len .name) 52 }}
{{- fail (print "Kubernetes starts no pod of " .name ", which has over 52 characters; shorten the name of the release or rack") }}
{{- end }}
{{- end }}
{{- with lookup "v1" "ConfigMap" .Release.Namespace (print .Release.Name "-commands") }}
{{- if eq (toJson .data | contains "security.protocol=SSL") (empty $values.tls.secret) }}
{{- fail "an upgrade cannot turn TLS on or off. Repeat your values, or uninstall and install again, which keeps the data" }}
{{- end }}
{{- end }}
