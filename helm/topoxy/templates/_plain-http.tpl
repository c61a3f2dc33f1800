{{/*
Fails if Topoxy would refuse to start because credentials go to another machine over plain HTTP. By then, Kubernetes may
have stopped the previous pod. URLs and credentials in Secrets cannot be seen here.

Takes Topoxy's configuration, and prints nothing.
*/}}
{{- define "topoxy.plainHttp" -}}
{{- $cluster := first .clusters -}}
{{- $endpoints := dict
    "settings.webhook" (.webhook | default dict)
    "clusterSettings.telemetry.otlp" (dig "telemetry" "otlp" dict $cluster)
    "clusterSettings.topology.description.openlineage" (dig "topology.description" "openlineage" dict $cluster) -}}
{{- range $i, $route := (.webhook).routes -}}
{{- $_ := set $endpoints (printf "settings.webhook.routes[%d]" $i) $route -}}
{{- end -}}
{{- $errors := list -}}
{{- range $name, $endpoint := $endpoints -}}
{{- $hasCredentials := or $endpoint.token $endpoint.password $endpoint.headers -}}
{{- if and $hasCredentials (include "topoxy.leavesPod" $endpoint.url) (not (include "topoxy.allowsPlaintext" $endpoint)) -}}
{{- $errors = printf "%s.url: would get the token, password or headers unencrypted: use an https URL. If they are no secret, or something else protects this traffic, set 'allow.plaintext: true' in %s" $name $name | append $errors -}}
{{- end -}}
{{- end -}}
{{- range regexFindAll `oauthbearer\.token\.endpoint\.url: \S+` (toYaml $cluster) -1 | uniq -}}
{{- $url := splitList " " . | last | trimAll `'"` -}}
{{- if and (include "topoxy.leavesPod" $url) (not (include "topoxy.allowsPlaintext" $cluster)) -}}
{{- $errors = append $errors "upstream.sasl.tokenEndpointUrl, or sasl.oauthbearer.token.endpoint.url in other values: would get the OAuth credentials unencrypted: use an https URL. If something else protects this traffic, set 'allow.plaintext: true' in clusterSettings" -}}
{{- end -}}
{{- end -}}
{{- with uniq $errors -}}
{{- fail (join "\n" .) -}}
{{- end -}}
{{- end }}

{{/* Not empty for a URL with the scheme http whose host is neither the loopback interface nor a variable. */}}
{{- define "topoxy.leavesPod" -}}
{{- $url := . | default "" | toString | lower -}}
{{- $mayStay := regexMatch `^http://([^/?#]*@)?(\$.*|(localhost|127\.[\d.]+|\[::1\])([:/?#].*)?)$` $url -}}
{{- if and (hasPrefix "http://" $url) (not $mayStay) }}true{{ end }}
{{- end }}

{{/* Not empty if a section sets allow.plaintext to true, or to a variable. */}}
{{- define "topoxy.allowsPlaintext" -}}
{{- if not (has (get . "allow.plaintext" | toString) (list "" "false")) }}true{{ end }}
{{- end }}
