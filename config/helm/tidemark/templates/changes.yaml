{{- /*
Refuses values that would harm the existing cluster. Mostly they lack something by accident: Helm forgets the earlier
values at an uninstall, and at an upgrade that sets one without --reuse-values.
*/}}
{{- $own := printf "{%s}" (include "tidemark.labels" .) | fromYaml }}
{{- $sets := dict }}{{ $ids := list }}{{ $claims := list }}{{ $hasVolumes := false }}
{{- range $set := include "tidemark.sets" . | fromYamlArray }}
{{- $_ := set $sets .name . }}
{{- range $id := untilStep (int .first) (add .first .count | int) 1 }}
{{- $ids = append $ids $id }}
{{- range $i, $_ := (get $.Values $set.component).disks }}{{ $claims = append $claims (printf "disk-%d-%s-%d" $i $set.name $id) }}{{ end }}
{{- end }}
{{- end }}

{{- /* An upgrade may leave the claims of a removed broker, because the hook checks that it is empty. */}}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
{{- $labels := dig "metadata" "labels" dict . }}{{ $claim := .metadata.name }}{{ $id := splitList "-" $claim | last | atoi }}
{{- $hasVolumes = or $hasVolumes (has $claim $claims) }}
{{- if and (deepEqual $labels (merge dict $own $labels)) (not (has $claim $claims)) (or $.Release.IsInstall (has $id $ids)) }}
{{- fail (printf "the cluster would start without its volumes, such as %s. Repeat the earlier values of brokers, combined, pools, controllerRacks and disks (an upgrade keeps them with --reuse-values); delete the claim only if its broker is retired or its disk drained" $claim) }}
{{- end }}
{{- end }}

{{- /* An existing cluster stays as it is. */}}
{{- if and .Release.IsInstall (not (or $hasVolumes .Values.adminPassword.secret .Values.withoutLogin .Values.external.withoutLogin)) }}
{{- fail "every pod could read, write and delete all topics; set tls.secret and adminPassword.secret (docs/operating/kubernetes.md#tls-and-logins), or withoutLogin=true" }}
{{- end }}

{{- range $running := (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- with get $sets .metadata.name }}
{{- $old := dict }}{{ $new := dict }}
{{- range (first $running.spec.template.spec.containers).env }}{{ $_ := set $old .name (get . "value") }}{{ end }}
{{- range include "tidemark.variables" (list $ .) | fromYamlArray }}{{ $_ := set $new .name (get . "value") }}{{ end }}
{{- range $variable, $change := dict "KAFKA_HEALTH_SSL" "add or remove tls.secret" "KAFKA_AUTHORIZER_CLASS_NAME" "add or remove adminPassword.secret" "KAFKA_CONTROLLER_QUORUM_VOTERS" "change clusterDomain" }}
{{- if ne (get $old $variable) (get $new $variable) }}
{{- fail (printf "an upgrade cannot %s; repeat your values, or use --reuse-values" $change) }}
{{- end }}
{{- end }}
{{- $id := get $old "CLUSTER_ID" }}
{{- if and $id $.Values.clusterId (ne $id $.Values.clusterId) }}
{{- fail (printf "the cluster has the id %s, which cannot change; remove clusterId" $id) }}
{{- end }}
{{- $nodes := get $old "KAFKA_SUPER_USERS" | trimPrefix "User:admin;" | splitList ";" | first }}
{{- if and $.Values.adminPassword.secret (not (get $new "KAFKA_SUPER_USERS" | splitList ";" | has $nodes)) }}
{{- fail (printf "the running nodes would lose their rights; keep tls.subject, or add %s to super.users in config" $nodes) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* This map outlives the release, like the volumes. It names the keys whose default would delete, hide or expose records. */}}
{{- $kept := print .Release.Name "-guarded" }}{{ $guarded := list }}
{{- range include "tidemark.variables" (list . (values $sets | first)) | fromYamlArray }}
{{- if regexMatch "^KAFKA_(LOG_RETENTION_(HOURS|MINUTES|MS)|LOG_CLEANUP_POLICY|REMOTE_LOG_STORAGE_URL|AUTHORIZER_CLASS_NAME)$" .name }}
{{- $guarded = append $guarded (trimPrefix "KAFKA_" .name | lower | replace "_" ".") }}
{{- end }}
{{- end }}
{{- range lookup "v1" "ConfigMap" .Release.Namespace $kept | dig "data" "keys" "" | splitList "," | compact }}
{{- if and $hasVolumes (not (has . $guarded)) }}
{{- fail (printf "%s would return to its default, which can delete, hide or expose records. Repeat your earlier values, also those of a failed upgrade; if you want the default, delete the ConfigMap %s first" (replace "authorizer.class.name" "adminPassword.secret" .) $kept) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ConfigMap
metadata: {name: {{ $kept }}, annotations: {helm.sh/resource-policy: keep}}
data: {keys: {{ join "," $guarded | quote }}}
