# For `promtool test rules`.
rule_files: [skep.rules.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serves{cluster="vega"}'
        values: '1x4 0x20'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
      - series: 'skep_change_under_way{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - {eval_time: 1m, alertname: SkepClusterDoesNotServe, exp_alerts: []}
      - eval_time: 2m
        alertname: SkepClusterDoesNotServe
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega}
            exp_annotations: {summary: "vega does not serve", next: "skep status; skep recover --dry-run"}
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serves{cluster="vega"}'
        values: '0x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '1x24'
      - series: 'skep_change_under_way{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepClusterDoesNotServe, exp_alerts: []}
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serves{cluster="vega"}'
        values: '0x60'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x60'
      - series: 'skep_change_under_way{cluster="vega"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 9m, alertname: SkepClusterStaysAway, exp_alerts: []}
      - eval_time: 11m
        alertname: SkepClusterStaysAway
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega}
            exp_annotations: {summary: "vega has not served for 10 minutes", next: "skep status; skep recover --dry-run"}
  - interval: 15s
    input_series:
      - series: 'skep_node_beside{cluster="vega",node="sw2",state="lost"}'
        values: '1x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - eval_time: 1m
        alertname: SkepNodeLost
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2, state: lost}
            exp_annotations: {summary: "sw2 of vega is lost", next: "skep why sw2"}
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serves{cluster="vega"}'
        values: '0x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
      - series: 'skep_change_under_way{cluster="vega"}'
        values: '0x24'
      - series: 'skep_node_beside{cluster="vega",node="sw1",state="paused"}'
        values: '1x24'
      - series: 'skep_condition{cluster="vega",reason="DataInconsistent",severity="critical"}'
        values: '1x24'
      - series: 'skep_cluster_as_wanted{cluster="vega"}'
        values: '0x8 1x16'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepClusterDoesNotServe, exp_alerts: []}
      - {eval_time: 2m, alertname: SkepHealthCritical, exp_alerts: []}
      - eval_time: 5m
        alertname: SkepHealthCritical
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega, reason: DataInconsistent}
            exp_annotations:
              summary: "vega is serving but has a critical condition: DataInconsistent"
              next: "skep status"
  # The service runs, and no watch of it can go on.
  - interval: 15s
    input_series:
      - series: 'skep_watched{cluster="vega",instance="127.0.0.1:9641"}'
        values: '0x24'
      - series: 'skep_view_age_seconds{cluster="vega",instance="127.0.0.1:9641"}'
        values: '0+15x24'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepViewOld, exp_alerts: []}
      - eval_time: 2m
        alertname: SkepNotWatched
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, instance: "127.0.0.1:9641"}
            exp_annotations:
              summary: "nobody watches: the coordinator at 127.0.0.1:9641 runs, and cannot go on"
              next: "skep status; journalctl -u 'skep-coordinator@*'"
