# Run with `promtool test rules skep.rules.test.yml`.
rule_files: [skep.rules.yml]
evaluation_interval: 15s
tests:
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serving{cluster="vega"}'
        values: '1x4 0x20'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
      - series: 'skep_request_in_progress{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - {eval_time: 1m, alertname: SkepClusterNotServing, exp_alerts: []}
      - eval_time: 2m
        alertname: SkepClusterNotServing
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega}
            exp_annotations:
              summary: "vega is not serving"
              fix: "skep status; skep recover --dry-run"
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serving{cluster="vega"}'
        values: '0x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '1x24'
      - series: 'skep_request_in_progress{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepClusterNotServing, exp_alerts: []}
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serving{cluster="vega"}'
        values: '0x60'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x60'
      - series: 'skep_request_in_progress{cluster="vega"}'
        values: '1x60'
    alert_rule_test:
      - {eval_time: 9m, alertname: SkepClusterProlongedOutage, exp_alerts: []}
      - eval_time: 11m
        alertname: SkepClusterProlongedOutage
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega}
            exp_annotations:
              summary: "vega has not been serving for 10 minutes"
              fix: "skep status; skep recover --dry-run"
  - interval: 15s
    input_series:
      - series: 'skep_node_state{cluster="vega",node="sw2",state="lost"}'
        values: '1x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
    alert_rule_test:
      - eval_time: 1m
        alertname: SkepNodeLost
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2, state: lost}
            exp_annotations:
              summary: "sw2 of vega is lost"
              fix: "skep why sw2"
  - interval: 15s
    input_series:
      - series: 'skep_cluster_serving{cluster="vega"}'
        values: '0x24'
      - series: 'skep_cluster_down{cluster="vega"}'
        values: '0x24'
      - series: 'skep_request_in_progress{cluster="vega"}'
        values: '0x24'
      - series: 'skep_node_state{cluster="vega",node="sw1",state="paused"}'
        values: '1x24'
      - series: 'skep_condition{cluster="vega",reason="DataInconsistent",severity="critical"}'
        values: '1x24'
      - series: 'skep_cluster_converged{cluster="vega"}'
        values: '0x8 1x16'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepClusterNotServing, exp_alerts: []}
      - {eval_time: 2m, alertname: SkepHealthCritical, exp_alerts: []}
      - eval_time: 5m
        alertname: SkepHealthCritical
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega, reason: DataInconsistent}
            exp_annotations:
              summary: "vega is serving but has a critical condition: DataInconsistent"
              fix: "skep status"
  # The service is running, but monitoring has failed.
  - interval: 15s
    input_series:
      - series: 'skep_monitoring_active{cluster="vega",instance="127.0.0.1:9641"}'
        values: '0x24'
      - series: 'skep_view_age_seconds{cluster="vega",instance="127.0.0.1:9641"}'
        values: '0+15x24'
    alert_rule_test:
      - {eval_time: 5m, alertname: SkepStatusStale, exp_alerts: []}
      - eval_time: 2m
        alertname: SkepNotMonitored
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, instance: "127.0.0.1:9641"}
            exp_annotations:
              summary: "The coordinator at 127.0.0.1:9641 cannot monitor its cluster"
              fix: "skep status; journalctl -u 'skep-coordinator@*'"
  - interval: 15s
    input_series:
      - series: 'skep_condition{cluster="vega",reason="AuthorityExpiring",severity="warning"}'
        values: '1x28'
    alert_rule_test:
      - {eval_time: 4m, alertname: SkepCertificateExpiring, exp_alerts: []}
      - eval_time: 6m
        alertname: SkepCertificateExpiring
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, reason: AuthorityExpiring}
            exp_annotations:
              summary: "A certificate or CA of vega has not been renewed in time"
              fix: "skep status"
  - interval: 1m
    input_series:
      - {series: 'skep_cluster_serving{cluster="vega"}', values: '1x370'}
      - {series: 'skep_backup_configured{cluster="vega"}', values: '1x370'}
      - {series: 'skep_backup_warnings{cluster="vega"}', values: '0x10 1x20'}
      - {series: 'skep_backup_last_timestamp_seconds{cluster="vega"}', values: '0x370'}
      - {series: 'skep_cluster_serving{cluster="lyra"}', values: '1x370'}
      - {series: 'skep_backup_configured{cluster="lyra"}', values: '0x370'}
      - {series: 'skep_backup_warnings{cluster="lyra"}', values: '1x370'}
    alert_rule_test:
      - {eval_time: 15m, alertname: SkepBackupFailing, exp_alerts: []}
      - eval_time: 25m
        alertname: SkepBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega}
            exp_annotations:
              summary: "Backups or binlog archiving of vega are failing or late"
              fix: "skep status"
      - eval_time: 365m
        alertname: SkepNoBackup
        exp_alerts:
          - exp_labels: {severity: warning, cluster: lyra}
            exp_annotations:
              summary: "lyra has no known backup"
              fix: "skep backup list"
