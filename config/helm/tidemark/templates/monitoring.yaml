{{- $monitoring := .Values.monitoring }}
{{- if $monitoring.podMonitor }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata: {name: {{ quote .Release.Name }}, labels: {{ toJson $monitoring.labels }}}
spec:
  selector: {matchLabels: { {{- include "tidemark.labels" . }}}}
  podMetricsEndpoints:
    - port: health
      # The alerts expect one job for each cluster, whose name begins with "tidemark".
      relabelings: [{targetLabel: job, replacement: tidemark-{{ .Release.Namespace }}-{{ .Release.Name }}}]
      {{- with .Values.tls.secret }}
      scheme: https
      tlsConfig: {serverName: any.{{ include "tidemark.domain" $ }}, ca: {secret: {name: {{ quote . }}, key: ca.crt}}}
      {{- end }}
      {{- with $monitoring.tokenSecret }}
      authorization: {credentials: {name: {{ quote . }}, key: token}}
      {{- end }}
{{- end }}
{{- with $monitoring.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata: {name: {{ quote $.Release.Name }}, labels: {{ toJson $monitoring.labels }}}
spec: {{- nindent 2 . }}
{{- end }}
