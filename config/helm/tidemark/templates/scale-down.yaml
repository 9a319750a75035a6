{{- /*
The hook that fails while a broker that these values lack has replicas. An upgrade runs it only if it removes a broker, so
that another upgrade can mend a cluster that does not answer. A rollback is not rendered again, so it always runs the hook.
*/}}
{{- $brokers := include "tidemark.pods" (list . "broker") | fromYaml }}
{{- $removes := false }}
{{- range (lookup "apps/v1" "StatefulSet" .Release.Namespace "").items }}
{{- $labels := dig "metadata" "labels" dict . }}
{{- $own := printf "{%s, app.kubernetes.io/component: broker}" (include "tidemark.labels" $) | fromYaml }}
{{- if deepEqual $labels (merge $own $labels) }}
{{- $first := dig "spec" "ordinals" "start" 0 . }}
{{- range untilStep (int $first) (add $first .spec.replicas | int) 1 }}
{{- $removes = or $removes (not (hasKey $brokers (toString .))) }}
{{- end }}
{{- end }}
{{- end }}
{{- $servers := list }}
{{- range $brokers }}{{ $servers = append $servers (printf "%s.%s:9091" . (include "tidemark.domain" $)) }}{{ end }}
apiVersion: v1
kind: Pod
metadata:
  name: {{ .Release.Name }}-scale-down
  labels: { {{- include "tidemark.labels" . }}}
  annotations:
    helm.sh/hook: pre-rollback{{ if $removes }},pre-upgrade{{ end }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  restartPolicy: Never
  nodeSelector: {{ toJson .Values.broker.nodeSelector }}
  tolerations: {{ include "tidemark.json" .Values.broker.tolerations }}
  {{- include "tidemark.pod" . | nindent 2 }}
  containers:
    - name: check
      {{- include "tidemark.container" . | nindent 6 }}
      command: [tidemark, retire, --check-all-but, {{ keys $brokers | sortAlpha | join "," | quote }}]
      args: [-b, {{ join "," $servers | quote }}, --command-config, /etc/tidemark/commands/client.properties]
      resources: {requests: {cpu: 100m}, limits: {memory: 512Mi}}
