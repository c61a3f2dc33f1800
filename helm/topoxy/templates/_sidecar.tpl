{{/*
For charts that depend on this one and set `mode: sidecar`:

  initContainers:
    {{- include "topoxy.sidecar.container" .Subcharts.topoxy | nindent 4 }}
  volumes:
    {{- include "topoxy.sidecar.volumes" .Subcharts.topoxy | nindent 4 }}
*/}}

{{- define "topoxy.sidecar.container" -}}
{{- if ne .Values.mode "sidecar" -}}
{{- fail "topoxy.sidecar.container: set mode: sidecar in the values of topoxy" -}}
{{- end -}}
- name: {{ .Values.sidecar.name }}
  image: {{ include "topoxy.image" . }}
  imagePullPolicy: {{ .Values.image.pullPolicy }}
  {{- if .Values.sidecar.native }}
  restartPolicy: Always
  {{- end }}
  command:
    {{- include "topoxy.command" . | nindent 4 }}
  env:
    {{- include "topoxy.configEnv" . | nindent 4 }}
    {{- include "topoxy.env" . | nindent 4 }}
  ports:
    - name: topoxy-admin
      containerPort: {{ .Values.admin.port }}
  startupProbe:
    {{- dict "path" "/startupz" "port" .Values.admin.port "values" .Values | include "topoxy.probe" | nindent 4 }}
    periodSeconds: 1
    timeoutSeconds: 2
    failureThreshold: 60
  livenessProbe:
    {{- dict "path" "/livez" "port" .Values.admin.port "values" .Values | include "topoxy.probe" | nindent 4 }}
    periodSeconds: 10
    timeoutSeconds: 5
    failureThreshold: 6
  {{- if not .Values.sidecar.native }}
  {{- if .Values.admin.tls.existingSecret }}
  {{- fail "admin.tls: requires a native sidecar, because the pod of a classic one waits for its HTTP port: remove admin.tls, or set sidecar.native" }}
  {{- end }}
  lifecycle:
    postStart:
      exec:
        # Kubernetes starts the next container after this command has ended.
        command: [java, "@topoxy", health, --probe, startup, --wait, "60", --admin, "http://127.0.0.1:{{ .Values.admin.port }}"]
  {{- end }}
  resources:
    {{- include "topoxy.resources" . | nindent 4 }}
  securityContext:
    {{- include "topoxy.securityContext" . | nindent 4 }}
  {{- with include "topoxy.secretMounts" . | trim }}
  volumeMounts:
    {{- . | nindent 4 }}
  {{- end }}
{{- end }}

{{- define "topoxy.sidecar.volumes" -}}
{{- include "topoxy.secretVolumes" . | trim }}
{{- end }}
