{{- if .Values.monitoring.enabled }}
{{- $labels := merge (dict "app" .Release.Name) .Values.monitoring.labels | toJson }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name | quote }}}
  podMetricsEndpoints:
  - port: http
    {{- if include "torc.https" . }}
    scheme: https
    # Prometheus connects to the address of a pod. All pods have one certificate.
    tlsConfig:
      serverName: {{ .Release.Name }}-0.{{ .Release.Name }}.{{ .Release.Namespace }}.svc
      {{- with .Values.tls.secret }}
      ca: {secret: {name: {{ . }}, key: ca.crt}}
      {{- end }}
    {{- end }}
    basicAuth:
      username: {name: {{ include "torc.secret" . }}, key: MONITORING_USER}
      password: {name: {{ include "torc.secret" . }}, key: MONITORING_PASSWORD}
    # The rules expect a job for each cluster, whose name begins with torc.
    relabelings:
    - {targetLabel: job, replacement: torc/{{ .Release.Namespace }}/{{ .Release.Name }}}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name }}
  labels: {{ $labels }}
spec:
  {{- /* The pods of another release must not hide that this one has none. */}}
  {{- $own := printf `absent(up{job="torc/%s/%s"})` .Release.Namespace .Release.Name }}
  {{- .Files.Get "alerts.yml" | replace `absent(up{job=~"torc.*"})` $own | fromYaml | toYaml | nindent 2 }}
{{- end }}
