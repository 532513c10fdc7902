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
              fix: "skep why"
              runbook: /usr/share/doc/skep/runbook/alerts.md#clusternotserving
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
              runbook: /usr/share/doc/skep/runbook/alerts.md#clusternotserving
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
              runbook: /usr/share/doc/skep/runbook/alerts.md#nodelost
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
              runbook: /usr/share/doc/skep/runbook/codes.md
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
              runbook: /usr/share/doc/skep/runbook/alerts.md#notmonitored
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
              runbook: /usr/share/doc/skep/runbook/certificates.md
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
              runbook: /usr/share/doc/skep/runbook/backups.md
      - eval_time: 365m
        alertname: SkepNoBackup
        exp_alerts:
          - exp_labels: {severity: warning, cluster: lyra}
            exp_annotations:
              summary: "lyra has no known backup"
              fix: "skep backup list"
              runbook: /usr/share/doc/skep/runbook/backups.md
  # Only the slow member is named, and not for a short episode.
  - interval: 1m
    input_series:
      - series: 'skep_galera_member_slow{cluster="vega", node="sw1"}'
        values: '0 0 1 1 0x20'
      - series: 'skep_galera_member_slow{cluster="vega", node="sw2"}'
        values: '1x30'
    alert_rule_test:
      - {eval_time: 1m, alertname: SkepMemberSlow, exp_alerts: []}
      - eval_time: 3m
        alertname: SkepMemberSlow
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2}
            exp_annotations:
              summary: "sw2 of vega is holding back all writes"
              fix: "skep why sw2"
              runbook: /usr/share/doc/skep/runbook/performance.md#memberslow
  # There is one alert for the cluster, and none if a slow member explains the pauses.
  - interval: 1m
    input_series:
      - series: 'skep_galera_flow_control_paused_ratio{cluster="vega", node="sw1"}'
        values: '0.4x30'
      - series: 'skep_galera_flow_control_paused_ratio{cluster="vega", node="sw2"}'
        values: '0.4x30'
      - series: 'skep_galera_flow_control_paused_ratio{cluster="lyra", node="sw1"}'
        values: '0.4x30'
      - series: 'skep_galera_member_slow{cluster="vega", node="sw2"}'
        values: '0x30'
      - series: 'skep_galera_member_slow{cluster="lyra", node="sw2"}'
        values: '1x30'
    alert_rule_test:
      - {eval_time: 4m, alertname: SkepFlowControlHigh, exp_alerts: []}
      - eval_time: 6m
        alertname: SkepFlowControlHigh
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega}
            exp_annotations:
              summary: "vega receives more writes than its members can apply"
              fix: "skep top"
              runbook: /usr/share/doc/skep/runbook/performance.md#flowcontrolhigh
  # Conflicts count in relation to commits.
  - interval: 1m
    input_series:
      - series: 'skep_galera_conflicts_per_second{cluster="vega", node="sw1"}'
        values: '10x30'
      - series: 'skep_database_commits_per_second{cluster="vega", node="sw1"}'
        values: '1000x30'
      - series: 'skep_galera_conflicts_per_second{cluster="vega", node="sw2"}'
        values: '10x30'
      - series: 'skep_database_commits_per_second{cluster="vega", node="sw2"}'
        values: '100x30'
    alert_rule_test:
      - {eval_time: 9m, alertname: SkepConflictsHigh, exp_alerts: []}
      - eval_time: 11m
        alertname: SkepConflictsHigh
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2}
            exp_annotations:
              summary: "Many transactions on sw2 of vega conflict"
              fix: "Send all writes to the writer port."
              runbook: /usr/share/doc/skep/runbook/performance.md#conflictratehigh
  # Connections count in relation to their limit.
  - interval: 1m
    input_series:
      - series: 'skep_database_connections{cluster="vega", node="sw1"}'
        values: '460x30'
      - series: 'skep_database_max_connections{cluster="vega", node="sw1"}'
        values: '1000x30'
      - series: 'skep_database_connections{cluster="vega", node="sw2"}'
        values: '460x30'
      - series: 'skep_database_max_connections{cluster="vega", node="sw2"}'
        values: '500x30'
    alert_rule_test:
      - {eval_time: 4m, alertname: SkepConnectionsAlmostExhausted, exp_alerts: []}
      - eval_time: 6m
        alertname: SkepConnectionsAlmostExhausted
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2}
            exp_annotations:
              summary: "sw2 of vega is close to max_connections"
              fix: "Shrink the clients' pools, or raise max_connections in galera.settings."
              runbook: /usr/share/doc/skep/runbook/clients.md#sqltoomanyconnections
  # A transaction of a few minutes is no problem.
  - interval: 1m
    input_series:
      - series: 'skep_database_longest_transaction_seconds{cluster="vega", node="sw1"}'
        values: '600+60x30'
      - series: 'skep_database_longest_transaction_seconds{cluster="vega", node="sw2"}'
        values: '3601+60x30'
    alert_rule_test:
      - {eval_time: 4m, alertname: SkepLongTransaction, exp_alerts: []}
      - eval_time: 6m
        alertname: SkepLongTransaction
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, node: sw2}
            exp_annotations:
              summary: "A transaction on sw2 of vega is over an hour old"
              fix: "skep sql sw2 -e 'SELECT * FROM information_schema.INNODB_TRX'"
              runbook: /usr/share/doc/skep/runbook/README.md#end-a-long-transaction
  # One donor with a large enough gcache is sufficient.
  - interval: 1m
    input_series:
      - series: 'skep_galera_ist_window_seconds{cluster="vega", node="sw1"}'
        values: '60x30'
      - series: 'skep_galera_ist_window_seconds{cluster="lyra", node="sw1"}'
        values: '60x30'
      - series: 'skep_galera_ist_window_seconds{cluster="lyra", node="sw2"}'
        values: '900x30'
    alert_rule_test:
      - {eval_time: 14m, alertname: SkepIstWindowShort, exp_alerts: []}
      - eval_time: 16m
        alertname: SkepIstWindowShort
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega}
            exp_annotations:
              summary: "A restarted member of vega may need a full state transfer"
              fix: "Raise galera.gcache in skep.yaml, then run skep up."
              runbook: /usr/share/doc/skep/runbook/performance.md#gcachetoosmall
  - interval: 15s
    input_series:
      - series: 'skep_condition{cluster="vega",reason="ReportMissing",severity="warning"}'
        values: '1x24'
    alert_rule_test:
      - eval_time: 2m
        alertname: SkepReportMissing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega, reason: ReportMissing}
            exp_annotations:
              summary: "A health report of vega is missing"
              fix: "skep status"
              runbook: /usr/share/doc/skep/runbook/alerts.md#reportmissing
  - interval: 15s
    input_series:
      - series: 'skep_import_following{cluster="vega"}'
        values: '1x4 0x2 1x4 0x40'
      - series: 'skep_import_lag_seconds{cluster="lyra"}'
        values: '600x50'
    alert_rule_test:
      - {eval_time: 4m, alertname: SkepImportStopped, exp_alerts: []}
      - {eval_time: 4m, alertname: SkepImportLagging, exp_alerts: []}
      - eval_time: 7m
        alertname: SkepImportStopped
        exp_alerts:
          - exp_labels: {severity: warning, cluster: vega}
            exp_annotations:
              summary: "vega is not following the server that it imports"
              fix: "skep import status"
              runbook: /usr/share/doc/skep/runbook/accounts.md#importstopped
      - eval_time: 7m
        alertname: SkepImportLagging
        exp_alerts:
          - exp_labels: {severity: warning, cluster: lyra}
            exp_annotations:
              summary: "lyra is far behind the server that it imports"
              fix: "skep top"
              runbook: /usr/share/doc/skep/runbook/accounts.md#importlagging
  - interval: 15s
    input_series:
      - series: 'skep_site_role{cluster="vega",role="unconfirmed"}'
        values: '1x1 0x8 1x30'
      # It is only as far behind as its delay, until it loses its source.
      - series: 'skep_replica_lag_seconds{cluster="lyra",source="vega"}'
        values: '3601x9 3700x30'
      - series: 'skep_replica_delay_seconds{cluster="lyra",source="vega"}'
        values: '3600x40'
      - series: 'skep_replica_state{cluster="lyra",source="vega",state="following"}'
        values: '1x9 0x30'
      # It was stopped on purpose.
      - series: 'skep_replica_lag_seconds{cluster="deneb",source="vega"}'
        values: '9000x40'
      - series: 'skep_replica_delay_seconds{cluster="deneb",source="vega"}'
        values: '0x40'
      - series: 'skep_replica_state{cluster="deneb",source="vega",state="stopped"}'
        values: '1x40'
    alert_rule_test:
      - {eval_time: 1m, alertname: SkepSiteClosed, exp_alerts: []}
      - {eval_time: 2m, alertname: SkepReplicaLagging, exp_alerts: []}
      - eval_time: 7m
        alertname: SkepSiteClosed
        exp_alerts:
          - exp_labels: {severity: critical, cluster: vega, role: unconfirmed}
            exp_annotations:
              summary: "vega is unconfirmed, and takes no writes"
              fix: "skep why"
              runbook: /usr/share/doc/skep/runbook/replicas.md
      - eval_time: 7m
        alertname: SkepReplicaLagging
        exp_alerts:
          - exp_labels: {severity: warning, cluster: lyra, source: vega}
            exp_annotations:
              summary: "lyra is far behind vega"
              fix: "skep why"
              runbook: /usr/share/doc/skep/runbook/replicas.md#replicalagging
      - eval_time: 7m
        alertname: SkepReplicaNotFollowing
        exp_alerts:
          - exp_labels: {severity: warning, cluster: lyra, source: vega}
            exp_annotations:
              summary: "lyra is not following vega"
              fix: "skep why"
              runbook: /usr/share/doc/skep/runbook/replicas.md
