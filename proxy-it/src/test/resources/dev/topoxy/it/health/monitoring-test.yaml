# Unit tests for promtool. AlertRulesIT supplies the rule files, in which panel:TITLE records the query of a panel.
rule_files: [alerts.yaml, panels.yaml]
evaluation_interval: 15s
tests:
  - name: only a sidecar that stays unused raises an alert
    interval: 1m
    input_series:
      - {series: 'topoxy_sidecar_unused{instance="bypassed",cluster="c"}', values: 1x20}
      - {series: 'topoxy_sidecar_unused{instance="slow",cluster="c"}', values: 1x5 0x15}
    promql_expr_test:
      - {eval_time: 5m, expr: 'ALERTS{alertstate="firing"}'}
      - eval_time: 11m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples: [{labels: '{alertname="TopoxySidecarUnused",instance="bypassed"}', value: 1}]

  - name: clients that wait for a cluster raise an alert, but neither a standby nor a quick failover does
    interval: 1m
    input_series:
      - {series: 'topoxy_broker_problems{instance="moved",cluster="c",reason="bootstrap_moved"}', values: 1x10}
      - {series: 'topoxy_broker_problems{instance="failover",cluster="c",reason="bootstrap_moved"}', values: 0 1 0x8}
      - {series: 'topoxy_broker_problems{instance="standby",cluster="c",reason="other_cluster"}', values: 1x10}
    promql_expr_test:
      - eval_time: 10m
        expr: count by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[10m]))
        exp_samples: [{labels: '{alertname="TopoxyBootstrapServersMoved",instance="moved"}', value: 1}]

  - name: one gateway names the leading problem, and not its effects
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="record_too_large",severity="critical",role="leading"}', values: 1x20 stale}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="stopped",severity="critical",role="effect"}', values: 1x20 stale}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="member_removed",severity="warning",role="effect"}', values: 1x20 stale}
      - {series: 'topoxy_application_lag_seconds{instance="a",cluster="c",group="orders",topic="in"}', values: 3600x20 0x10}
      # The other job learns of the recovery later.
      - {series: 'topoxy_application_problems{instance="a",cluster="c",kind="record_too_large"}', values: 1x21 0x10}
      - {series: 'topoxy_application_problems{instance="a",cluster="c",kind="stopped"}', values: 1x21 0x10}
    alert_rule_test:
      - {eval_time: 15s, alertname: TopoxyApplicationDelayed}
      - eval_time: 30s
        alertname: TopoxyApplicationDelayed
        exp_alerts:
          - exp_labels: {cluster: c, group: orders, kind: record_too_large, severity: critical}
            exp_annotations:
              summary: "orders in cluster c is delayed: record_too_large"
              description: "`topoxy explain orders` shows the cause and the fix."
              url: ""
    promql_expr_test:
      - {eval_time: 20m, expr: count(ALERTS), exp_samples: [{value: 1}]}
      - {eval_time: 21m, expr: ALERTS}

  - name: several gateways raise one alert, even if one only knows the effect
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="access_denied",severity="critical",role="leading"}', values: 1x20}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="no_progress",severity="critical",role="effect"}', values: 1x20}
      - {series: 'topoxy_application_problem_active{instance="b",cluster="c",group="orders",kind="access_denied",severity="critical",role="leading"}', values: 1x20}
      - {series: 'topoxy_application_problem_active{instance="c",cluster="c",group="orders",kind="no_progress",severity="critical",role="leading"}', values: 1x20}
      - {series: 'topoxy_application_problems{instance="a",cluster="c",kind="access_denied"}', values: 1x20}
      - {series: 'topoxy_application_problems{instance="b",cluster="c",kind="access_denied"}', values: 1x20}
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, group, kind) (ALERTS)
        exp_samples: [{labels: '{alertname="TopoxyApplicationDelayed",group="orders",kind="access_denied"}', value: 1}]
      - eval_time: 20m
        expr: panel:problems
        exp_samples: [{labels: 'panel:problems{cluster="c",group="orders",kind="access_denied"}', value: 1}]
      - eval_time: 20m
        expr: panel:applications_by_leading_problem
        exp_samples: [{labels: 'panel:applications_by_leading_problem{cluster="c",kind="access_denied"}', value: 1}]

  - name: the viewer keeps the alert firing when the sidecars end with their application
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="pod",cluster="c",group="orders",kind="restart_loop",severity="critical",role="leading"}', values: 1x2 stale}
      - {series: 'topoxy_application_problem_active{instance="viewer",cluster="c",group="orders",kind="restart_loop",severity="critical",role="leading"}', values: _ 1x20}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (group, kind) (ALERTS{alertstate="firing"})
        exp_samples: [{labels: '{group="orders",kind="restart_loop"}', value: 1}]

  - name: a cause is as urgent as its effect, does not start the time again, and hides no other problem
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{cluster="c",group="orders",kind="falling_behind",severity="critical",role="leading"}', values: 1x2 stale}
      - {series: 'topoxy_application_problem_active{cluster="c",group="orders",kind="falling_behind",severity="critical",role="effect"}', values: _ _ _ 1x20}
      - {series: 'topoxy_application_problem_active{cluster="c",group="orders",kind="throttled",severity="warning",role="leading"}', values: _ _ _ 1x20}
      - {series: 'topoxy_application_problem_active{cluster="c",group="orders",kind="records_dropped",severity="warning",role="other"}', values: 1x23}
    promql_expr_test:
      - eval_time: 5m
        expr: count by (kind, severity) (ALERTS{alertstate="firing"})
        exp_samples: [{labels: '{kind="throttled",severity="critical"}', value: 1}]
      - eval_time: 20m
        expr: count by (kind, severity) (ALERTS)
        exp_samples:
          - {labels: '{kind="throttled",severity="critical"}', value: 1}
          - {labels: '{kind="records_dropped",severity="warning"}', value: 1}

  - name: without the metrics of applications, an alert names the proxy
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problems{instance="a",cluster="c",kind="stopped"}', values: 1x10}
      - {series: 'topoxy_application_problems{instance="b",cluster="c",kind="stopped"}', values: 0 0 0 1x10}
      - {series: 'topoxy_application_problems{instance="b",cluster="c",kind="fenced"}', values: 0x10}
    alert_rule_test:
      - {eval_time: 45s, alertname: TopoxyApplicationDelayed}
      - eval_time: 1m
        alertname: TopoxyApplicationDelayed
        exp_alerts:
          - exp_labels: {instance: a, cluster: c, kind: stopped, severity: critical}
            exp_annotations:
              summary: "An application in cluster c is delayed: stopped"
              description: The web page of a shows the cause and the fix.
              url: ""
    promql_expr_test:
      - eval_time: 5m
        expr: panel:problems_of_applications
        exp_samples: [{labels: 'panel:problems_of_applications{cluster="c",kind="stopped"}', value: 1}]

  - name: the lag of sidecars is added up, unless a part of it is unknown
    interval: 1m
    input_series:
      - {series: 'topoxy_application_lag_records{instance="a",cluster="c",group="orders",topic="in"}', values: 100x30}
      - {series: 'topoxy_application_lag_records{instance="b",cluster="c",group="orders",topic="in"}', values: 20x30}
      - {series: 'topoxy_application_lag_seconds{instance="a",cluster="c",group="orders",topic="in"}', values: 3600x30}
      - {series: 'topoxy_application_lag_seconds{instance="b",cluster="c",group="orders",topic="in"}', values: 60x30}
      - {series: 'topoxy_application_lag_unknown_partitions{instance="a",cluster="c",group="orders",topic="in"}', values: 0x30}
      - {series: 'topoxy_application_lag_records{instance="c",cluster="c",group="bills",topic="in"}', values: 5x30}
      - {series: 'topoxy_application_lag_unknown_partitions{instance="d",cluster="c",group="bills",topic="in"}', values: 2x30}
    alert_rule_test:
      - eval_time: 30m
        alertname: TopoxyApplicationBehind
        exp_alerts:
          - exp_labels: {cluster: c, group: orders, severity: warning}
            exp_annotations: {summary: Records have waited 1h 0m 0s for orders in cluster c}
      - eval_time: 30m
        alertname: TopoxyApplicationLagUnknown
        exp_alerts:
          - exp_labels: {cluster: c, group: bills, severity: info}
            exp_annotations:
              summary: The lag of bills in cluster c is unknown for 2 of its partitions
              description: The web page says why, and how Topoxy can get it.
    promql_expr_test:
      - eval_time: 1m
        expr: panel:records_behind
        exp_samples: [{labels: 'panel:records_behind{cluster="c",group="orders",topic="in"}', value: 120}]
      - eval_time: 1m
        expr: panel:time_behind
        exp_samples: [{labels: 'panel:time_behind{cluster="c",group="orders",topic="in"}', value: 3600}]

  - name: an alert carries the fix and the link, also through a restart after which the proxy only sees the effect
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="access_denied",severity="critical",role="leading"}', values: 1x4 stale}
      - {series: 'topoxy_application_problem_info{instance="a",cluster="c",group="orders",kind="access_denied",title="No access",text="Allow it.",command="kafka-acls.sh --add",url="https://t/#/orders"}', values: 1x4 stale}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="stopped",severity="critical",role="leading"}', values: _x10 1x49 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="critical"}', values: 1x4 stale _x4 1x49 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="unknown"}', values: _x8 1 1 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="healthy"}', values: _x60 1x5}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 1000x4 stale _ _ 2000x57}
    alert_rule_test:
      - eval_time: 55m
        alertname: TopoxyApplicationDelayed
        exp_alerts:
          - exp_labels: {cluster: c, group: orders, kind: access_denied, severity: critical}
            exp_annotations:
              summary: "orders in cluster c is delayed: access_denied"
              description: "No access. Allow it. Run: `kafka-acls.sh --add` https://t/#/orders"
              url: https://t/#/orders
    promql_expr_test:
      # One sample for each evaluation since the alert began to fire.
      - {eval_time: 59m, expr: 'sum(count_over_time(ALERTS{alertstate="firing"}[1h]))', exp_samples: [{value: 235}]}
      - {eval_time: 60m, expr: 'count by (kind) (ALERTS{alertstate="firing"})'}

  - name: without a restart, the alert follows the leading problem, and stays for 30 minutes without a status
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="access_denied",severity="critical",role="leading"}', values: 1x4 stale}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="stopped",severity="critical",role="leading"}', values: _x5 1x4 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="critical"}', values: 1x9 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="unknown"}', values: _x10 1x40}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 1000x50}
    promql_expr_test:
      - {eval_time: 4m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="access_denied"}', value: 1}]}
      - {eval_time: 5m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="stopped"}', value: 1}]}
      - {eval_time: 39m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="stopped"}', value: 1}]}
      - {eval_time: 41m, expr: 'count by (kind) (ALERTS{alertstate="firing"})'}

  - name: a stop that is declared normal ends its alert, and its long wait raises none
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="stopped",severity="critical",role="leading"}', values: 1x4 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="critical"}', values: 1x4 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="unknown"}', values: _x5 1x30}
      - {series: 'topoxy_application_lag_normal{instance="a",cluster="c",group="orders"}', values: _x5 1x30}
      - {series: 'topoxy_application_lag_seconds{instance="a",cluster="c",group="orders",topic="in"}', values: 3600x35}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 1000x35}
    promql_expr_test:
      - {eval_time: 4m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="stopped"}', value: 1}]}
      - {eval_time: 7m, expr: ALERTS}
      - {eval_time: 35m, expr: ALERTS}

  - name: a replaced thread raises no alert, even if the status is unknown afterwards
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="thread_died",severity="critical",role="leading"}', values: 1 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="critical"}', values: 1 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="unknown"}', values: _ 1x10}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 1000x10}
    promql_expr_test:
      - {eval_time: 10m, expr: 'count_over_time(ALERTS[1h])'}

  - name: a warning and a long wait stay while the proxy is down
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="records_dropped",severity="warning",role="leading"}', values: 1x20 stale}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="warning"}', values: 1x20 stale}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 1000x20 stale}
      - {series: 'topoxy_application_lag_seconds{instance="a",cluster="c",group="bills",topic="in"}', values: 3600x20 stale}
    promql_expr_test:
      - eval_time: 40m
        expr: count by (alertname) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TopoxyApplicationProblem"}', value: 1}
          - {labels: '{alertname="TopoxyApplicationBehind"}', value: 1}

  - name: an alert that names the proxy stays until the restarted one has had time to learn
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problems{instance="a",cluster="c",kind="stopped"}', values: 1x9 stale _ 0x10}
      - {series: 'process_start_time_seconds{instance="a"}', values: 0x9 stale _ 720x10}
    promql_expr_test:
      - {eval_time: 11m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="stopped"}', value: 1}]}
      - {eval_time: 17m, expr: 'count by (kind) (ALERTS{alertstate="firing"})', exp_samples: [{labels: '{kind="stopped"}', value: 1}]}
      - {eval_time: 18m, expr: 'count by (kind) (ALERTS{alertstate="firing"})'}

  - name: the name of a group mentions nobody
    interval: 1m
    input_series:
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="<!here> @all",kind="stopped",severity="critical",role="leading"}', values: 1x2}
    alert_rule_test:
      - eval_time: 1m
        alertname: TopoxyApplicationDelayed
        exp_alerts:
          - exp_labels: {cluster: c, group: "<!here> @all", kind: stopped, severity: critical}
            exp_annotations:
              summary: "??here???all in cluster c is delayed: stopped"
              description: "`topoxy explain ??here???all` shows the cause and the fix."
              url: ""

  - name: of the groups that a restarted gateway only knows from the brokers, only its former ones have alerts
    interval: 1m
    input_series:
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="orders",status="critical"}', values: 1x10 stale _ 1x90}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="orders",kind="stopped",severity="critical",role="leading"}', values: 1x10 stale _ 1x90}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="orders"}', values: 0x10 stale _ 660x90}
      - {series: 'topoxy_application_only_listed{instance="a",cluster="c",group="orders"}', values: _x13 1x90}
      - {series: 'topoxy_application_status{instance="a",cluster="c",group="abandoned",status="critical"}', values: _x13 1x90}
      - {series: 'topoxy_application_problem_active{instance="a",cluster="c",group="abandoned",kind="stopped",severity="critical",role="leading"}', values: _x13 1x90}
      - {series: 'topoxy_application_proxy_start_time_seconds{instance="a",cluster="c",group="abandoned"}', values: _x13 660x90}
      - {series: 'topoxy_application_lag_seconds{instance="a",cluster="c",group="abandoned",topic="in"}', values: _x13 90000x90}
      - {series: 'topoxy_application_lag_unknown_partitions{instance="a",cluster="c",group="abandoned",topic="in"}', values: _x13 1x90}
      - {series: 'topoxy_application_only_listed{instance="a",cluster="c",group="abandoned"}', values: _x13 1x90}
    promql_expr_test:
      - eval_time: 100m
        expr: count by (alertname, group) (ALERTS)
        exp_samples: [{labels: '{alertname="TopoxyApplicationDelayed",group="orders"}', value: 1}]
      - eval_time: 100m
        expr: count by (group) (count_over_time(ALERTS[100m]))
        exp_samples: [{labels: '{group="orders"}', value: 1}]
      - eval_time: 100m
        expr: min(min_over_time((count(ALERTS{alertstate="firing"}) or vector(0))[98m:15s]))
        exp_samples: [{value: 1}]
      # The alert is not merely held, so a new problem of the group would also raise one.
      - eval_time: 100m
        expr: count by (group) (topoxy:found)
        exp_samples: [{labels: '{group="orders"}', value: 1}]

  - name: each fault of a proxy raises its own alert, and a single failure or a moved coordinator raises none
    interval: 1m
    input_series:
      - {series: 'topoxy_event_loop_stuck_seconds{instance="stuck"}', values: 0x19 45}
      - {series: 'topoxy_event_loop_delay_seconds_sum{instance="slow"}', values: 0+20x20}
      - {series: 'topoxy_event_loop_delay_seconds_count{instance="slow"}', values: 0+160x20}
      - {series: 'topoxy_gc_pause_seconds_total{instance="small",collector="Copy"}', values: 0+12x20}
      - {series: 'topoxy_diagnosis_age_seconds{instance="hung",cluster="c"}', values: 0+60x20}
      - {series: 'topoxy_diagnosis_failures_total{instance="rule",cluster="c"}', values: 0+12x20}
      - {series: 'topoxy_diagnosis_failures_total{instance="observer",cluster="c"}', values: 0x20}
      - {series: 'topoxy_observer_failures_total{instance="observer"}', values: 0+5x20}
      - {series: 'topoxy_pushes_refused_total{instance="plugin",cluster="c",reason="invalid_request"}', values: 0x9 1x10}
      - {series: 'topoxy_event_loop_stuck_seconds{instance="fine"}', values: 0x19 2}
      - {series: 'topoxy_event_loop_delay_seconds_sum{instance="fine"}', values: 0+1x20}
      - {series: 'topoxy_event_loop_delay_seconds_count{instance="fine"}', values: 0+236x20}
      - {series: 'topoxy_gc_pause_seconds_total{instance="fine",collector="Copy"}', values: 0+1x20}
      - {series: 'topoxy_diagnosis_age_seconds{instance="fine",cluster="c"}', values: 4x20}
      - {series: 'topoxy_observer_failures_total{instance="fine"}', values: 0x17 1x2}
      - {series: 'topoxy_pushes_refused_total{instance="fine",cluster="c",reason="not_coordinator"}', values: 0x9 1x10}
    promql_expr_test:
      - eval_time: 20m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="TopoxyEventLoopStuck",instance="stuck"}', value: 1}
          - {labels: '{alertname="TopoxyEventLoopsSlow",instance="slow"}', value: 1}
          - {labels: '{alertname="TopoxyGcPauses",instance="small"}', value: 1}
          - {labels: '{alertname="TopoxyDiagnosisStale",instance="hung"}', value: 1}
          - {labels: '{alertname="TopoxyMonitorFails",instance="rule"}', value: 1}
          - {labels: '{alertname="TopoxyMonitorFails",instance="observer"}', value: 1}
          - {labels: '{alertname="TopoxyPushesRefused",instance="plugin"}', value: 1}
