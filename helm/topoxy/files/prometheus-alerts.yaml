# Alert rules for Prometheus: load them with rule_files.
groups:
  - name: topoxy
    rules:
      - alert: TopoxyNotReady
        expr: topoxy_ready == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot serve clients"
          description: "The response of /readyz lists the reason."
      - alert: TopoxySidecarUnused
        expr: topoxy_sidecar_unused == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "No client has used the sidecar {{ $labels.instance }}, so its application may bypass it. Its log has the fix."
      - alert: TopoxyConfigurationRejected
        expr: topoxy_config_last_reload_successful == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} rejected its changed configuration. The log contains the reason."
      - alert: TopoxyBrokersUnreachable
        expr: sum by (instance, cluster) (rate(topoxy_connections_closed_total{reason="broker_unreachable"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot connect to a broker of cluster {{ $labels.cluster }}. Its log names the broker."
      - alert: TopoxyBootstrapServersMoved
        expr: topoxy_broker_problems{reason="bootstrap_moved"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "New clients of {{ $labels.instance }} wait, because the bootstrap servers of cluster {{ $labels.cluster }} lead to another Kafka cluster"
          description: "Correct bootstrap.servers or its DNS names. To move all clients instead, restart Topoxy, but stop all gateways that share an address before you start one."
      - alert: TopoxyAuthenticationFails
        expr: sum by (instance, cluster) (rate(topoxy_connections_closed_total{reason="broker_login_failed"}[2m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot authenticate to a broker of cluster {{ $labels.cluster }}. Its log has the reason."
      - alert: TopoxyInternalErrors
        expr: sum by (instance, cluster) (increase(topoxy_connections_closed_total{reason=~"internal_error|out_of_memory"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Internal errors closed connections to cluster {{ $labels.cluster }}. See the log of the proxy."
      - alert: TopoxyShedsLoad
        expr: sum by (instance, cluster) (increase(topoxy_connections_closed_total{reason="shed"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Direct memory is low, so connections of slow clients of cluster {{ $labels.cluster }} were closed. Raise -XX:MaxDirectMemorySize."
      - alert: TopoxyMalformedTraffic
        expr: sum by (instance, cluster) (rate(topoxy_connections_closed_total{reason=~"malformed_request|malformed_response|unsupported_request"}[15m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Clients that do not use the Kafka protocol connect to cluster {{ $labels.cluster }}"
      - alert: TopoxyTlsReloadFailed
        expr: sum by (instance, setting) (increase(topoxy_tls_reload_failures_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "New key files of {{ $labels.setting }} are invalid. The previous ones remain in use until they expire."
      - alert: TopoxyCertificateExpires
        expr: topoxy_tls_certificate_expiry_seconds < 7 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.setting }} expires within a week"
      - alert: TopoxyPluginFails
        expr: sum by (instance, cluster, operation) (rate(topoxy_plugin_failures_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The plugin of cluster {{ $labels.cluster }} fails (operation {{ $labels.operation }})"
      - alert: TopoxyPushesRefused
        expr: sum by (instance, cluster, reason) (increase(topoxy_pushes_refused_total{reason=~"streams_topology_description_update_failed|invalid_request|group_authorization_failed"}[1h])) > 0
        labels: {severity: info}
        annotations:
          summary: "Topology descriptions of cluster {{ $labels.cluster }} are rejected: {{ $labels.reason }}"
          description: "`topoxy groups` at {{ $labels.instance }} names the groups and the reasons."
      - alert: TopoxyStoreNotLoaded
        expr: topoxy_store_loaded == 0 or topoxy_store_available == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The store or plugin of cluster {{ $labels.cluster }} is unavailable. Clients are served, but descriptions are missing. See the proxy log."
      - alert: TopoxyStoreBehind
        expr: topoxy_store_lag_seconds > 60 and on (instance, cluster) topoxy_store_loaded == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The store of cluster {{ $labels.cluster }} is more than a minute behind its topic"
      - alert: TopoxyDeploymentWaits
        expr: max by (cluster) (topoxy_deployments{state="waiting"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A new version of an application in cluster {{ $labels.cluster }} waits for old instances to stop"
          description: "The application page lists the old instances. See docs/deploying.md."
      - alert: TopoxyDeploymentFailed
        expr: max by (cluster) (topoxy_deployments{state=~"refused|expired"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "A new version of an application in cluster {{ $labels.cluster }} was rejected because its topology changed"
          description: "The log of the proxy and of the application contain the reason. See docs/deploying.md."
      - alert: TopoxyWebhookLosesMessages
        expr: sum by (instance, cluster) (increase(topoxy_webhook_messages_total{result!="sent"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Messages about cluster {{ $labels.cluster }} did not reach a webhook. The log of {{ $labels.instance }} names it."
      - alert: TopoxyRequestsWaitForHeap
        expr: topoxy_decode_waiting > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Requests wait for heap memory. Raise -Xmx."
      - alert: TopoxyHeapShareFull
        expr: increase(topoxy_heap_share_rejections_total[10m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The heap share for {{ $labels.owner }} is full. Raise -Xmx."
      - alert: TopoxyEventLoopStuck
        expr: topoxy_event_loop_stuck_seconds >= 30
        labels: {severity: critical}
        annotations:
          summary: "An event loop of {{ $labels.instance }} is stuck, and its clients wait. Take a thread dump, and restart the proxy."
      - alert: TopoxyEventLoopsSlow
        expr: rate(topoxy_event_loop_delay_seconds_sum[5m]) / rate(topoxy_event_loop_delay_seconds_count[5m]) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Traffic waits {{ $value | humanizeDuration }} on average in {{ $labels.instance }}. Give the proxy more CPU."
      - alert: TopoxyGcPauses
        expr: sum by (instance) (rate(topoxy_gc_pause_seconds_total[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Garbage collection pauses {{ $labels.instance }} for {{ $value | humanizePercentage }} of the time. Raise -Xmx."
      - alert: TopoxyDiagnosisStale
        expr: topoxy_diagnosis_age_seconds >= 60
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} no longer diagnoses cluster {{ $labels.cluster }}, so problems go unreported. Check its log, and restart it."
      - alert: TopoxyMonitorFails
        expr: sum by (instance) (rate(topoxy_diagnosis_failures_total[5m])) > 0 or sum by (instance) (rate(topoxy_observer_failures_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Internal errors keep {{ $labels.instance }} from monitoring some applications. Look for an exception in its log."
      - alert: TopoxyHeapNearlyFull
        expr: sum by (instance) (jvm_memory_used_bytes{area="heap"}) / sum by (instance) (jvm_memory_max_bytes{area="heap"}) > 0.9 and on (instance) topoxy_build_info
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 90 % of its heap. Raise -Xmx."
  # Scrape /metrics/applications of every proxy, and of the viewer if you run sidecars. Without that, the alerts about
  # problems name the proxy instead of the application, lack the fix, and also fire for effects. All proxies must use the
  # same name for a cluster. Clients choose the names of groups, so annotations replace what a chat could interpret.
  - name: topoxy-applications
    interval: 15s
    rules:
      # After its start, a gateway without a store lists all stopped groups of the cluster. Only those count that used a
      # proxy within the hour before.
      - record: topoxy:proxied
        expr: >-
          max by (cluster, group) (topoxy_application_status unless ignoring (status) topoxy_application_only_listed)
          or max by (cluster, group) (topoxy_application_only_listed) and on (cluster, group) max_over_time(topoxy:proxied[1h])
      - record: topoxy:unproxied
        expr: max by (cluster, group) (topoxy_application_only_listed) unless on (cluster, group) topoxy:proxied
      # Problems that no proxy knows to be the effect of another one.
      - record: topoxy:causes
        expr: >-
          max by (cluster, group, kind, severity, role) (topoxy_application_problem_active)
          unless on (cluster, group, kind) topoxy_application_problem_active{role="effect"}
          unless on (cluster, group) topoxy:unproxied
      # Applications that are stopped or late.
      - record: topoxy:delayed
        expr: max by (cluster, group) (topoxy_application_problem_active{severity="critical", kind!~"records_lost|changelog_lost|records_repeated|stream_time_ahead|loss_ahead|deployment_refused"})
      # The leading problem of an application that has been delayed for 30 seconds. Unlike "for", the offset does not
      # start again when another problem takes the lead. A dead thread gets more time, because it may be replaced.
      - record: topoxy:found
        labels: {urgency: critical}
        expr: >-
          max by (cluster, group, kind) (topoxy:causes{role="leading"})
          and on (cluster, group) topoxy:delayed
          and on (cluster, group) (
            topoxy_application_problem_active{severity="critical", kind!~"records_lost|changelog_lost|records_repeated|stream_time_ahead|loss_ahead|deployment_refused|thread_died"} offset 30s
            or topoxy:delayed offset 2m
            or topoxy:open{urgency="critical"})
      - record: topoxy:found
        labels: {urgency: warning}
        expr: >-
          max by (cluster, group, kind) (topoxy:causes{severity="warning"})
          unless on (cluster, group, kind) (topoxy:causes{role="leading"} and on (cluster, group) topoxy:delayed)
      # Applications whose status is known. The value is the start time of the oldest proxy that knows it.
      - record: topoxy:known
        expr: >-
          min by (cluster, group) (topoxy_application_proxy_start_time_seconds
          and ignoring (status) topoxy_application_status{status!="unknown"})
      # A firing alert stays until its application is healthy, or a proxy that had seen the problem no longer reports it.
      # So a restart of Topoxy resolves nothing. After 30 minutes without a status, the application has probably been removed.
      - record: topoxy:held
        expr: >-
          topoxy:open
          and on (cluster, group, kind) ALERTS{alertname=~"TopoxyApplicationDelayed|TopoxyApplicationProblem", alertstate="firing"}
          and on (cluster, group) max_over_time(topoxy:known[30m])
          unless on (cluster, group) (topoxy_application_status{status="healthy"} or topoxy_application_lag_normal)
          unless (topoxy:open >= on (cluster, group) group_left topoxy:known)
      # Problems that are found or held, with the value of topoxy:known when they were found. A restarted proxy may only
      # see the effect of a held one.
      - record: topoxy:open
        expr: >-
          (topoxy:found * on (cluster, group) group_left topoxy:known or topoxy:found)
          unless (topoxy:found{kind=~"stopped|no_progress|falling_behind"} and on (cluster, group, urgency) topoxy:held)
          or topoxy:held
      # The last explanation of each problem that may have an alert.
      - record: topoxy:explanations
        expr: >-
          max by (cluster, group, kind, title, text, command, url) (topoxy_application_problem_info)
          or on (cluster, group, kind) (topoxy:explanations and on (cluster, group, kind) (topoxy:open or topoxy:causes))
      # Kinds of problems that only /metrics shows. Their alerts stay while the proxy is down, and five minutes longer.
      - record: topoxy:unnamed_problems
        expr: >-
          max by (instance, cluster, kind) (topoxy_application_problems) > 0
          unless on (cluster, kind) (topoxy_application_problem_active or topoxy:open)
          or on (instance, cluster, kind) topoxy:unnamed_problems
          and on (instance, cluster, kind) ALERTS{alertname=~"TopoxyApplicationDelayed|TopoxyApplicationProblem", alertstate="firing"}
          and on (instance) max_over_time(process_start_time_seconds[30m])
          unless on (instance) time() - process_start_time_seconds > 300
      - alert: TopoxyApplicationDelayed
        expr: >-
          max by (cluster, group, kind) (topoxy:open{urgency="critical"})
          or topoxy:unnamed_problems{kind!~"proxy_slow|broker_slow|rebalance_loop|throttled|restore_stuck|hot_partition|state_lost|member_removed|records_dropped|uneven_tasks|records_lost|changelog_lost|records_repeated|stream_time_ahead|loss_ahead|restoring|thread_died|deployment_.*"}
          and topoxy:unnamed_problems offset 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ or (reReplaceAll `[^\pL\pN_.-]` "?" $labels.group) "An application" }} in cluster {{ $labels.cluster }} is delayed: {{ $labels.kind }}'
          description: >-
            {{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ with (first .).Labels }}{{ .title }}.
            {{ .text }}{{ with .command }} Run: `{{ . }}`{{ end }} {{ .url }}{{ end }}{{ else }}{{ with reReplaceAll `[^\pL\pN_.-]` "?" $labels.group }}`topoxy explain {{ . }}`{{ else }}The web page of {{ $labels.instance }}{{ end }} shows the cause and the fix.{{ end }}
          url: '{{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ first . | label "url" }}{{ end }}'
      - alert: TopoxyApplicationProblem
        expr: >-
          max by (cluster, group, kind) (topoxy:open{urgency="warning"})
          or topoxy:unnamed_problems{kind=~"proxy_slow|broker_slow|rebalance_loop|throttled|restore_stuck|hot_partition|state_lost|member_removed|records_dropped|uneven_tasks"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ or (reReplaceAll `[^\pL\pN_.-]` "?" $labels.group) "An application" }} in cluster {{ $labels.cluster }} has the problem {{ $labels.kind }}'
          description: >-
            {{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ with (first .).Labels }}{{ .title }}.
            {{ .text }}{{ with .command }} Run: `{{ . }}`{{ end }} {{ .url }}{{ end }}{{ else }}{{ with reReplaceAll `[^\pL\pN_.-]` "?" $labels.group }}`topoxy explain {{ . }}`{{ else }}The web page of {{ $labels.instance }}{{ end }} shows the cause and the fix.{{ end }}
          url: '{{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ first . | label "url" }}{{ end }}'
      - alert: TopoxyApplicationLossAhead
        expr: max by (cluster, group, kind) (topoxy:causes{kind="loss_ahead"}) or topoxy:unnamed_problems{kind="loss_ahead"}
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ or (reReplaceAll `[^\pL\pN_.-]` "?" $labels.group) "An application" }} in cluster {{ $labels.cluster }} will soon lose unread records or its offsets'
          description: >-
            {{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ with (first .).Labels }}{{ .title }}.
            {{ .text }}{{ with .command }} Run: `{{ . }}`{{ end }} {{ .url }}{{ end }}{{ else }}The web page names the deadline and the fix.{{ end }}
          url: '{{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ first . | label "url" }}{{ end }}'
      - alert: TopoxyApplicationLostRecords
        expr: max by (cluster, group, kind) (topoxy:causes{kind="records_lost"}) or topoxy:unnamed_problems{kind="records_lost"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Records in cluster {{ $labels.cluster }} were deleted before {{ or (reReplaceAll `[^\pL\pN_.-]` "?" $labels.group) "an application" }} read them'
          description: >-
            {{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ with (first .).Labels }}{{ .title }}.
            {{ .text }}{{ with .command }} Run: `{{ . }}`{{ end }} {{ .url }}{{ end }}{{ else }}The timeline of the application names the partitions.{{ end }}
          url: '{{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ first . | label "url" }}{{ end }}'
      - alert: TopoxyApplicationWrongResults
        expr: >-
          max by (cluster, group, kind) (topoxy:causes{kind=~"changelog_lost|records_repeated|stream_time_ahead"})
          or topoxy:unnamed_problems{kind=~"changelog_lost|records_repeated|stream_time_ahead"}
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ or (reReplaceAll `[^\pL\pN_.-]` "?" $labels.group) "An application" }} in cluster {{ $labels.cluster }} may have wrong results: {{ $labels.kind }}'
          description: >-
            {{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ with (first .).Labels }}{{ .title }}.
            {{ .text }}{{ with .command }} Run: `{{ . }}`{{ end }} {{ .url }}{{ end }}{{ else }}The timeline of the application has the details.{{ end }}
          url: '{{ with printf "topoxy:explanations{cluster=%q,group=%q,kind=%q}" $labels.cluster $labels.group $labels.kind | query }}{{ first . | label "url" }}{{ end }}'
      # An application that catches up has no problem, but its results are late. Set the wait that you can accept. While
      # the lag is unknown, a firing alert keeps the last one.
      - alert: TopoxyApplicationBehind
        expr: >-
          (max by (cluster, group) (topoxy_application_lag_seconds)
            or max by (cluster, group) (last_over_time(topoxy_application_lag_seconds[30m]))
            and on (cluster, group) ALERTS{alertname="TopoxyApplicationBehind", alertstate="firing"}) > 1800
          unless on (cluster, group) (topoxy:delayed or topoxy:held or topoxy:unproxied or topoxy_application_lag_normal
            or topoxy:causes{kind=~"proxy_slow|broker_slow|rebalance_loop|throttled|restore_stuck|hot_partition"})
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Records have waited {{ $value | humanizeDuration }} for {{ reReplaceAll `[^\pL\pN_.-]` "?" $labels.group }} in cluster {{ $labels.cluster }}'
      - alert: TopoxyApplicationLagUnknown
        expr: sum by (cluster, group) (topoxy_application_lag_unknown_partitions) > 0 unless on (cluster, group) (topoxy:delayed or topoxy:unproxied)
        for: 30m
        labels: {severity: info}
        annotations:
          summary: 'The lag of {{ reReplaceAll `[^\pL\pN_.-]` "?" $labels.group }} in cluster {{ $labels.cluster }} is unknown for {{ $value }} of its partitions'
          description: "The web page says why, and how Topoxy can get it."
