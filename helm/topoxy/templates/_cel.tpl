{{/*
Converts a value to a CEL expression of maps and lists. Kubernetes requires one type for all elements of each, which dyn()
provides.
*/}}
{{- define "topoxy.cel" -}}
{{- $elements := list -}}
{{- if kindIs "map" . -}}
{{- range $name, $field := . -}}
{{- $elements = append $elements (printf "%s: dyn(%s)" (toRawJson $name) (include "topoxy.cel" $field)) -}}
{{- end -}}
{ {{- join ", " $elements -}} }
{{- else if kindIs "slice" . -}}
{{- range . -}}
{{- $elements = append $elements (printf "dyn(%s)" (include "topoxy.cel" .)) -}}
{{- end -}}
[ {{- join ", " $elements -}} ]
{{- else -}}
{{ toRawJson . }}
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
