{{/* The StatefulSets, as a YAML list. "component" names their label and their section of the values. */}}
{{- define "tidemark.sets" }}
{{- if .Values.combined }}
- {name: {{ .Release.Name }}-node, component: broker, roles: "broker,controller", first: 1, count: 3}
{{- else }}
{{- range $i, $place := .Values.controllerRacks }}
- {name: {{ $.Release.Name }}-controller-{{ .rack }}, component: controller, roles: controller, first: {{ add 101 $i }}, count: 1, pool: {{ toJson . }}}
{{- else }}
- {name: {{ .Release.Name }}-controller, component: controller, roles: controller, first: 101, count: 3}
{{- end }}
{{- range .Values.pools }}
- {name: {{ $.Release.Name }}-broker-{{ .rack }}, component: broker, roles: broker, first: {{ .firstId }}, count: {{ .brokers }}, pool: {{ toJson . }}}
{{- else }}
- {name: {{ .Release.Name }}-broker, component: broker, roles: broker, first: 1, count: {{ .Values.brokers }}}
{{- end }}
{{- end }}
{{- end }}

{{/* The names of the pods with a role, by node id, as a YAML map. Takes the list of the root and the role. */}}
{{- define "tidemark.pods" }}
{{- range $set := include "tidemark.sets" (first .) | fromYamlArray }}
{{- if contains (last $) .roles }}
{{- range untilStep (int .first) (add .first .count | int) 1 }}
"{{ . }}": {{ $set.name }}-{{ . }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* The domain of the pods' host names. */}}
{{- define "tidemark.domain" }}{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}{{ end }}

{{/* The labels of all pods of the release, for use between braces. */}}
{{- define "tidemark.labels" }}app.kubernetes.io/name: tidemark, app.kubernetes.io/instance: {{ quote .Release.Name }}{{ end }}

{{/* The fields that the pods of nodes and of the hook share. The list of volumes can be continued. */}}
{{- define "tidemark.pod" -}}
enableServiceLinks: false
automountServiceAccountToken: false
imagePullSecrets: [{{ range .Values.imagePullSecrets }}{name: {{ quote . }}}, {{ end }}]
securityContext:
  {runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch,
   seccompProfile: {type: RuntimeDefault}}
volumes:
  - {name: tmp, emptyDir: {}}
  - {name: commands, configMap: {name: {{ .Release.Name }}-commands}}
  {{- with .Values.tls.secret }}
  - {name: tls, secret: {secretName: {{ quote . }}, defaultMode: 0440}}
  {{- end }}
{{- end }}

{{/* The fields that their containers share. The list of mounts can be continued. */}}
{{- define "tidemark.container" -}}
image: {{ required "name the image in your registry with --set image=NAME:TAG" .Values.image | quote }}
securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
terminationMessagePolicy: FallbackToLogsOnError
volumeMounts:
  - {name: tmp, mountPath: /tmp}
  - {name: commands, mountPath: /etc/tidemark/commands}
  {{- if .Values.tls.secret }}
  - {name: tls, mountPath: /etc/tidemark/tls}
  {{- end }}
{{- end }}

{{/* The mount point of the disk with this index. The first one covers the image's own volume. */}}
{{- define "tidemark.disk" }}/var/lib/kafka/data{{ if . }}-{{ . }}{{ end }}{{ end }}
