{{/* Topoxy's configuration, see docs/configuration.md. "settings" and "clusterSettings" override the other values. */}}

{{- define "topoxy.config" -}}
{{- $gateway := eq .Values.mode "gateway" -}}
{{- $admin := dict "listen" (printf "0.0.0.0:%d" (int .Values.admin.port)) "open" .Values.admin.open -}}
{{- if .Values.admin.existingSecret -}}
{{- $_ := set $admin "token" "${TOPOXY_ADMIN_TOKEN}" -}}
{{- else -}}
{{- $_ := include "topoxy.generatedTokenFile" . | set $admin "generated.token.file" -}}
{{- end -}}
{{- range .Values.admin.tokens -}}
{{- $_ := required "admin.tokensSecret: name the Secret that contains the tokens of admin.tokens" $.Values.admin.tokensSecret -}}
{{- $token := merge (dict "token.file" (printf "/etc/topoxy/admin-tokens/%s" .name)) . -}}
{{- $_ := append ($admin.tokens | default list) $token | set $admin "tokens" -}}
{{- end -}}
{{- with .Values.admin.sso -}}
{{- $_ := deepCopy . | set $admin "sso" -}}
{{- end -}}
{{- with .Values.admin.url | default (ternary .Values.oauth2Proxy.url "" .Values.oauth2Proxy.enabled) -}}
{{- $_ := set $admin "url" . -}}
{{- end -}}
{{- with .Values.admin.allowedHosts -}}
{{- $_ := set $admin "allowed.hosts" . -}}
{{- end -}}
{{- if include "topoxy.hasOauth2Proxy" . -}}
{{- $admin = mergeOverwrite $admin (include "topoxy.oauth2Proxy.admin" . | fromYaml) -}}
{{- end -}}
{{- with .Values.admin.applications -}}
{{- $_ := set $admin "applications" . -}}
{{- end -}}
{{- if .Values.admin.tls.existingSecret -}}
{{- $_ := dict
    "ssl.certificate.location" "/etc/topoxy/admin-tls/tls.crt"
    "ssl.key.location" "/etc/topoxy/admin-tls/tls.key" | set $admin "tls" -}}
{{- else if .Values.admin.tls.allowPlaintext -}}
{{- $_ := set $admin "insecure" true -}}
{{- end -}}
{{- $upstream := include "topoxy.config.upstream" . | fromYaml -}}
{{- $cluster := dict
    "name" .Values.clusterName
    "topology.description" (include "topoxy.config.store" . | fromYaml) -}}
{{- if or .Values.bootstrapServers (not .Values.upstream.commandConfig.existingSecret) -}}
{{- $_ := required "bootstrapServers: name the brokers to connect to first, such as broker1:9092" .Values.bootstrapServers | set $cluster "bootstrap.servers" -}}
{{- end -}}
{{- with $upstream -}}
{{- $_ := set $cluster "upstream" . -}}
{{- end -}}
{{- if not .Values.monitor.applications -}}
{{- $_ := set $cluster "monitor.applications" false -}}
{{- end -}}
{{- $listening := include (print "topoxy.config." .Values.mode) . | fromYaml -}}
{{- $cluster = mergeOverwrite $cluster $listening (deepCopy .Values.clusterSettings) -}}
{{- if $gateway -}}
{{- include "topoxy.exposure" (dict "Values" .Values "cluster" $cluster) -}}
{{- end -}}
{{- $shutdown := dict
    "shutdown.delay.ms" (mul 1000 (include "topoxy.delaySeconds" . | int))
    "shutdown.deadline.ms" (mul 1000 (int .Values.shutdown.deadlineSeconds)) -}}
{{- $own := dict "admin" $admin "clusters" (list $cluster) -}}
{{- if not $gateway -}}
{{- $_ := set $own "mode" .Values.mode -}}
{{- end -}}
{{- with include "topoxy.config.webhook" . | fromYaml -}}
{{- $_ := set $own "webhook" . -}}
{{- end -}}
{{- include "topoxy.plainHttp" $own -}}
{{- mergeOverwrite $shutdown (omit (deepCopy .Values.settings) "webhook") $own | toYaml }}
{{- end }}

{{/* A native sidecar needs no delay, because Kubernetes stops it after the application. */}}
{{- define "topoxy.delaySeconds" -}}
{{- if and (eq .Values.mode "sidecar") .Values.sidecar.native }}0{{ else }}{{ .Values.shutdown.delaySeconds }}{{ end }}
{{- end }}

{{- define "topoxy.gracePeriodSeconds" -}}
{{ add (include "topoxy.delaySeconds" . | int) .Values.shutdown.deadlineSeconds 5 }}
{{- end }}

{{- define "topoxy.config.sidecar" -}}
listen: 127.0.0.1:{{ .Values.sidecar.port }}
{{- end }}

{{/* A viewer has no listener. */}}
{{- define "topoxy.config.viewer" -}}
{{- end }}

{{- define "topoxy.config.gateway" -}}
{{- $port := int .Values.service.port -}}
listen: 0.0.0.0:{{ $port }}
advertised: {{ include "topoxy.advertisedHost" . }}:{{ $port }}
{{- with include "topoxy.config.brokers" . | trim }}
brokers:
  {{- . | nindent 2 }}
{{- end }}
{{- if .Values.tls.enabled }}
tls:
  ssl.certificate.location: /etc/topoxy/tls/tls.crt
  ssl.key.location: /etc/topoxy/tls/tls.key
  ssl.client.auth: {{ .Values.tls.clientAuth }}
  {{- if ne .Values.tls.clientAuth "none" }}
  {{- $_ := required "tls.clientCaSecret: name the Secret with the CA certificates of your clients" .Values.tls.clientCaSecret }}
  ssl.truststore.location: /etc/topoxy/client-ca/{{ .Values.tls.clientCaKey }}
  {{- end }}
  {{- with .Values.tls.settings }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}
{{- end }}

{{- define "topoxy.config.upstream" -}}
{{- $tls := .Values.upstream.tls -}}
{{- $sasl := .Values.upstream.sasl -}}
{{- if .Values.upstream.commandConfig.existingSecret }}
command.config: /etc/topoxy/command-config/{{ .Values.upstream.commandConfig.key }}
client.login: {{ .Values.upstream.commandConfig.clientLogin }}
{{- end }}
{{- if .Values.upstream.clientCredentialsSecret }}
client.credentials.file: /etc/topoxy/client-credentials/client.properties
{{- end }}
{{- if $tls.enabled }}
tls:
  {{- if $tls.caSecret }}
  ssl.truststore.location: /etc/topoxy/upstream-ca/{{ $tls.caKey }}
  {{- end }}
  {{- if $tls.clientSecret }}
  ssl.certificate.location: /etc/topoxy/upstream-client/tls.crt
  ssl.key.location: /etc/topoxy/upstream-client/tls.key
  {{- end }}
  ssl.endpoint.identification.algorithm: https
{{- end }}
{{- if $sasl.mechanism }}
{{- $_ := required "upstream.sasl.existingSecret: name the Secret with the password" $sasl.existingSecret }}
{{- $user := required "upstream.sasl.username: name the user of the proxy" $sasl.username }}
sasl:
  sasl.mechanism: {{ $sasl.mechanism }}
  {{- if eq $sasl.mechanism "OAUTHBEARER" }}
  sasl.oauthbearer.token.endpoint.url: {{ required "upstream.sasl.tokenEndpointUrl: set the URL that issues tokens" $sasl.tokenEndpointUrl }}
  sasl.oauthbearer.client.credentials.client.id: {{ $user | quote }}
  sasl.oauthbearer.client.credentials.client.secret.file: /etc/topoxy/upstream-sasl/{{ $sasl.key }}
  {{- with $sasl.scope }}
  sasl.oauthbearer.scope: {{ . | quote }}
  {{- end }}
  {{- else }}
  sasl.username: {{ $user | quote }}
  sasl.password.file: /etc/topoxy/upstream-sasl/{{ $sasl.key }}
  {{- end }}
{{- end }}
{{- end }}

{{/* Not empty if a kafka store gets a copy of a plugin's descriptions. */}}
{{- define "topoxy.hasKafkaCopy" -}}
{{- $plugin := not (has (lower .Values.store.type) (list "kafka" "file" "memory" "none")) -}}
{{- if and $plugin (or .Values.store.kafkaCopy.enabled .Values.viewer.enabled) }}true{{ end }}
{{- end }}

{{/* Not empty if there is a kafka store, by itself or as a copy. */}}
{{- define "topoxy.hasKafkaStore" -}}
{{- if or (eq .Values.store.type "kafka") (include "topoxy.hasKafkaCopy" .) }}true{{ end }}
{{- end }}

{{/* The settings that the values have for that store. */}}
{{- define "topoxy.kafkaStoreValues" -}}
{{ empty (include "topoxy.hasKafkaCopy" .) | ternary .Values.store.config .Values.store.kafkaCopy.config | default dict | toYaml }}
{{- end }}

{{- define "topoxy.config.store" -}}
{{- include "topoxy.review" . -}}
{{- $client := dict -}}
{{- if include "topoxy.storeHasOwnConnection" . -}}
{{- $client = include "topoxy.config.storeClient" . | fromYaml -}}
{{- end -}}
{{- if .Values.store.topicsPerNamespace -}}
{{- if or (eq .Values.mode "gateway") (not (include "topoxy.hasKafkaStore" .)) -}}
{{- fail "store.topicsPerNamespace requires sidecars with the kafka store or its copy: remove it, or set mode: sidecar and store.type: kafka" -}}
{{- end -}}
{{- $_ := eq .Values.mode "viewer" | ternary "*" "${TOPOXY_NAMESPACE}" | set $client "team" -}}
{{- end -}}
{{- $config := dict -}}
{{- if eq .Values.store.type "kafka" -}}
{{- $config = $client -}}
{{- else if eq .Values.store.type "file" -}}
{{- if eq .Values.mode "sidecar" -}}
{{- fail "store.type: file requires a gateway, because the files of a sidecar are deleted with its pod: use kafka" -}}
{{- end -}}
{{- if not .Values.persistence.enabled -}}
{{- fail "store.type: file requires a volume: set persistence.enabled" -}}
{{- end -}}
{{- $config = dict "directory" "/var/lib/topoxy" -}}
{{- end -}}
group.streams.topology.description.class: {{ .Values.store.type }}
{{- with mergeOverwrite $config (deepCopy .Values.store.config) }}
{{- include "topoxy.config.declareProviders" . }}
plugin.config:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- if include "topoxy.hasKafkaCopy" . }}
{{- $copy := include "topoxy.kafkaStoreValues" . | fromYaml | mergeOverwrite $client }}
{{- include "topoxy.config.declareProviders" $copy }}
kafka.copy:
  {{- toYaml $copy | nindent 2 }}
{{- end }}
{{- end }}

{{/*
Not empty if the chart must tell the kafka store how to connect. By default, the store shares the TLS and the credentials of
"upstream". But with any TLS or SASL setting of its own, or with other brokers, it uses nothing of "upstream".
*/}}
{{- define "topoxy.storeHasOwnConnection" -}}
{{- if and (include "topoxy.hasKafkaStore" .) .Values.upstream.commandConfig.existingSecret -}}
{{- if .Values.store.sasl.mechanism -}}
{{- fail "store.sasl: the kafka store uses the credentials of upstream.commandConfig: remove one of them" -}}
{{- end -}}
{{- if .Values.store.tls.clientSecret -}}
{{- fail "store.tls: the kafka store uses the credentials of upstream.commandConfig: remove one of them" -}}
{{- end -}}
{{- else if include "topoxy.hasKafkaStore" . -}}
{{- $hasSettings := include "topoxy.kafkaStoreValues" . | regexMatch `(?m)^(\S*bootstrap\.servers|\w+\.(security\.protocol|ssl\.\S+|sasl\.\S+)):` -}}
{{- $hasCertificate := not (has (include "topoxy.storeCertificate" .) (list "" .Values.upstream.tls.clientSecret)) -}}
{{- /* With credentials in clusterSettings, Topoxy's own clients would not use those of upstream.sasl or upstream.tls. */ -}}
{{- $others := pick ((.Values.clusterSettings).upstream | default dict) "command.config" "client.properties" -}}
{{- $mechanism := .Values.upstream.sasl.mechanism -}}
{{- $keepsUser := and $others (or $mechanism (include "topoxy.storeCertificate" .)) (ne $mechanism "OAUTHBEARER") -}}
{{- if or $hasSettings $hasCertificate .Values.store.sasl.mechanism $keepsUser }}true{{ end }}
{{- end }}
{{- end }}

{{/* SASL credentials of the kafka store, as an object like store.sasl. Empty without SASL, or if store.config has them. */}}
{{- define "topoxy.storeSasl" -}}
{{- if .Values.store.sasl.mechanism -}}
{{ toYaml .Values.store.sasl }}
{{- else if and .Values.upstream.sasl.mechanism (not (hasKey (include "topoxy.kafkaStoreValues" . | fromYaml) "client.sasl.jaas.config")) -}}
{{ pick .Values.upstream.sasl "mechanism" "username" "existingSecret" "key" | toYaml }}
{{- end }}
{{- end }}

{{/* Secret with the client certificate of the kafka store. Empty if it has none. */}}
{{- define "topoxy.storeCertificate" -}}
{{- if .Values.upstream.tls.enabled -}}
{{ .Values.store.tls.clientSecret | default .Values.upstream.tls.clientSecret }}
{{- else if .Values.store.tls.clientSecret -}}
{{- fail "store.tls.clientSecret: requires TLS for broker connections: set upstream.tls.enabled" -}}
{{- end }}
{{- end }}

{{/*
Not empty if the store's own Secrets are passed as variables, which only change with a restart. That is needed in a
sidecar that another chart includes and that has no other volume, because such a chart may not include the volumes.
*/}}
{{- define "topoxy.storeSecretsAreVariables" -}}
{{- $isIncluded := and (eq .Values.mode "sidecar") (not .Values.injection.enabled) (not .Values.patch.name) -}}
{{- if and $isIncluded (not (include "topoxy.secretFilesOfProxy" . | fromYaml)) }}true{{ end }}
{{- end }}

{{/* The Secrets that the kafka store reads if it has its own connection. Maps each directory to a Secret. */}}
{{- define "topoxy.secretFilesOfStore" -}}
{{- if and (include "topoxy.storeHasOwnConnection" .) (not (include "topoxy.storeSecretsAreVariables" .)) }}
{{- with include "topoxy.storeCertificate" . }}
store-client: {{ . }}
{{- end }}
{{- with (include "topoxy.storeSasl" . | fromYaml).existingSecret }}
store-sasl: {{ . }}
{{- end }}
{{- end }}
{{- end }}

{{/* The settings of a kafka store with its own connection. The config providers "mounted" and "jaas" read its Secrets. */}}
{{- define "topoxy.config.storeClient" -}}
{{- $tls := .Values.upstream.tls -}}
{{- $sasl := include "topoxy.storeSasl" . | fromYaml -}}
{{- $variables := include "topoxy.storeSecretsAreVariables" . -}}
{{- if or $tls.enabled $sasl }}
client.security.protocol: {{ empty $sasl | ternary "" "SASL_" }}{{ $tls.enabled | ternary "SSL" "PLAINTEXT" }}
{{- end }}
{{- if and $tls.enabled $tls.caSecret }}
client.ssl.truststore.type: PEM
client.ssl.truststore.location: /etc/topoxy/upstream-ca/{{ $tls.caKey }}
{{- end }}
{{- if include "topoxy.storeCertificate" . }}
{{- if not $variables }}
client.config.providers.mounted.class: org.apache.kafka.common.config.provider.DirectoryConfigProvider
{{- end }}
client.ssl.keystore.type: PEM
client.ssl.keystore.certificate.chain: {{ if $variables }}${TOPOXY_STORE_CERTIFICATE}{{ else }}$${mounted:/etc/topoxy/store-client:tls.crt}{{ end }}
client.ssl.keystore.key: {{ if $variables }}${TOPOXY_STORE_KEY}{{ else }}$${mounted:/etc/topoxy/store-client:tls.key}{{ end }}
{{- end }}
{{- with $sasl }}
{{- if eq .mechanism "OAUTHBEARER" }}
{{- fail "store.sasl: a kafka store with its own certificate, brokers or security settings cannot use the OAUTHBEARER credentials of upstream.sasl: set another user, or client.sasl.jaas.config in store.config" }}
{{- end }}
{{- $_ := required "store.sasl.existingSecret: name the Secret with the password" .existingSecret }}
{{- $module := hasPrefix "SCRAM" .mechanism | ternary "scram.ScramLoginModule" "plain.PlainLoginModule" }}
client.config.providers.jaas.class: dev.topoxy.core.sasl.JaasValueProvider
client.sasl.mechanism: {{ .mechanism }}
client.sasl.jaas.config: >-
  org.apache.kafka.common.security.{{ $module }} required
  username={{ required "store.sasl.username: name the user of the store" .username | quote }}
  password=$${jaas:{{ if $variables }}TOPOXY_STORE_PASSWORD{{ else }}/etc/topoxy/store-sasl:{{ .key }}{{ end }}};
{{- end }}
{{- end }}

{{/* Adds the chart's providers that the settings of a store define to each list of providers, which the values may have too. */}}
{{- define "topoxy.config.declareProviders" -}}
{{- $store := . -}}
{{- range $provider := list "mounted" "jaas" -}}
{{- if hasKey $store (printf "client.config.providers.%s.class" $provider) -}}
{{- range list "client" "admin" "producer" "consumer" -}}
{{- $key := print . ".config.providers" -}}
{{- if or (eq . "client") (hasKey $store $key) -}}
{{- $_ := list (get $store $key) $provider | compact | join "," | set $store $key -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- end }}
