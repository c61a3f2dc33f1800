{{- $monitoring := .Values.monitoring }}
{{- if and (ne .Values.admin.open "metrics") (or $monitoring.podMonitor.enabled $monitoring.serviceMonitor.enabled) }}
{{- fail "admin.open: Prometheus reads the metrics without a token: set admin.open: metrics, or disable podMonitor and serviceMonitor" }}
{{- end }}
{{- include "topoxy.monitors" . }}
{{- if $monitoring.prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "topoxy.metadata" . | nindent 2 }}
    {{- with $monitoring.prometheusRule.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- .Files.Get "files/prometheus-alerts.yaml" | required "this copy of the chart lacks files/prometheus-alerts.yaml" | fromYaml | toYaml | nindent 2 }}
{{- end }}
{{- if $monitoring.dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "topoxy.fullname" . }}-dashboard
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "topoxy.labels" . | nindent 4 }}
    {{- with $monitoring.dashboard.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
  {{- with $monitoring.dashboard.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  topoxy.json: |-
    {{- .Files.Get "files/grafana-dashboard.json" | required "this copy of the chart lacks files/grafana-dashboard.json" | nindent 4 }}
{{- end }}
