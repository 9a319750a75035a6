{{- /* Refuses the combinations of values that the schema cannot explain. */}}
{{- $values := .Values }}
{{- range $name, $value := omit $values "global" }}{{ $_ := include "tidemark.checkNumbers" (list $name $value) }}{{ end }}
{{- if not (regexMatch "^[a-z][^.]*$" .Release.Name) }}
{{- fail "the release's name becomes that of a Service, so it must begin with a letter and have no dot" }}
{{- else if and $values.combined (or $values.pools $values.controllerRacks (ne (int $values.brokers) 3)) }}
{{- fail "combined=true runs exactly three nodes; remove \"brokers\", \"pools\" and \"controllerRacks\"" }}
{{- else if and $values.controllerRacks (ne (len $values.controllerRacks) 3) }}
{{- fail "controllerRacks needs three entries, one for each controller" }}
{{- else if and $values.adminPassword.secret (not $values.tls.secret) }}
{{- fail "adminPassword.secret needs tls.secret, because the nodes know each other by their certificate" }}
{{- else if and $values.external.hosts (not $values.adminPassword.secret) (not $values.external.withoutLogin) }}
{{- fail "external.hosts would open the cluster to everyone; set adminPassword.secret, or external.withoutLogin=true" }}
{{- else if and $values.monitoring.podMonitor $values.tls.secret (not $values.monitoring.tokenSecret) }}
{{- fail "with tls.secret, monitoring.podMonitor needs monitoring.tokenSecret" }}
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
{{- $names := keys $values.config }}
{{- range $values.env }}{{ $names = append $names .name }}{{ end }}
{{- range $names }}
{{- $variable := replace "." "_" . | upper | trimPrefix "KAFKA_" | trimPrefix "CFG_" }}
{{- if regexMatch "^(LOG_DIRS|METADATA_LOG_DIR|(NODE|BROKER)_ID|PROCESS_ROLES|CONTROLLER_QUORUM_VOTERS)$" $variable }}
{{- fail (printf "remove %s from the values: with your own KAFKA_%s, the nodes would not find their data" . $variable) }}
{{- end }}
{{- end }}
{{- $volumes := list }}
{{- range $values.volumes }}
{{- if or (has .name $volumes) (regexMatch "^(tmp|commands|tls|admin|monitoring|disk-[0-9]+)$" .name) }}
{{- fail (printf "rename the volume %s: the chart or another entry of volumes uses that name" .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range $values.volumeMounts }}
{{- if not (has .name $volumes) }}
{{- fail (printf "add the volume %s to volumes, because volumeMounts names it" .name) }}
{{- else if regexMatch "^/(tmp(/tidemark)?|etc(/tidemark(/(commands|tls|admin|monitoring))?)?|var(/lib(/kafka(/data(-[0-9]+)?(/.*)?)?)?)?)?$" (print "/" .mountPath | clean) }}
{{- fail (printf "a volume at %s would hide the node's data or the chart's files; mount it elsewhere, such as /etc/tidemark/%s" .mountPath .name) }}
{{- end }}
{{- end }}
