{{/*
Converts a value to a CEL expression. In CEL, the type of an object is its path. Takes a dict with "path", such as
Object.spec.initContainers, and "value".
*/}}
{{- define "topoxy.cel" -}}
{{- $path := .path -}}
{{- if kindIs "map" .value -}}
{{- $fields := list -}}
{{- if has (base (replace "." "/" $path)) (list "limits" "requests") -}}
{{- range $name, $field := .value -}}
{{- $fields = append $fields (printf "%s: %s" (toJson $name) (toString $field | toJson)) -}}
{{- end -}}
{ {{- join ", " $fields -}} }
{{- else -}}
{{- range $name, $field := .value -}}
{{- $fields = append $fields (printf "%s: %s" $name (include "topoxy.cel" (dict "path" (printf "%s.%s" $path $name) "value" $field))) -}}
{{- end -}}
{{ $path }}{ {{- join ", " $fields -}} }
{{- end -}}
{{- else if kindIs "slice" .value -}}
{{- $items := list -}}
{{- range .value -}}
{{- $items = append $items (include "topoxy.cel" (dict "path" $path "value" .)) -}}
{{- end -}}
[ {{- join ", " $items -}} ]
{{- else if kindIs "float64" .value -}}
{{ int64 .value }}
{{- else -}}
{{ toRawJson .value }}
{{- end -}}
{{- end }}

{{/* Converts a CEL expression for a quantity to one for millicores or bytes. Takes a list: cpu or memory, and the expression. */}}
{{- define "topoxy.cel.amount" -}}
int(quantity({{ last . }}).asApproximateFloat(){{ if eq (first .) "cpu" }} * 1000.0{{ end }} + 0.5)
{{- end }}

{{/* The reverse of topoxy.cel.amount. */}}
{{- define "topoxy.cel.quantity" -}}
{{- if eq (first .) "cpu" -}}
string({{ last . }}) + "m"
{{- else -}}
[{{ last . }}].map(bytes, bytes % 1048576 == 0 ? string(bytes / 1048576) + "Mi" : string(bytes))[0]
{{- end }}
{{- end }}
