# Prometheus alert rules for the metrics of `skep serve`. Skep's own alerts give more detail, but
# these fit into existing monitoring and also fire when the coordinator itself is down.
groups:
  - name: skep
    rules:
      - alert: SkepCoordinatorDown
        expr: up{job="skep"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The coordinator at {{ $labels.instance }} is not responding"
          fix: "systemctl status 'skep-coordinator@*'  # The nodes keep running meanwhile."
          runbook: /usr/share/doc/skep/runbook/alerts.md#notmonitored
      - alert: SkepNotMonitored
        expr: skep_monitoring_active == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The coordinator at {{ $labels.instance }} cannot monitor its cluster"
          fix: "skep status; journalctl -u 'skep-coordinator@*'"
          runbook: /usr/share/doc/skep/runbook/alerts.md#notmonitored
      - alert: SkepStatusStale
        expr: skep_view_age_seconds > 60 and on (cluster) skep_monitoring_active == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The status of {{ $labels.cluster }} is {{ $value | humanizeDuration }} old"
          fix: "journalctl -u skep-coordinator@{{ $labels.cluster }}"
          runbook: /usr/share/doc/skep/runbook/alerts.md#notmonitored
      - alert: SkepClusterNotServing
        expr: >-
          skep_cluster_serving == 0 and on (cluster) skep_cluster_down == 0
          and on (cluster) skep_request_in_progress == 0
          unless on (cluster) min by (cluster) (skep_node_state{state="paused"}) == 1
          unless on (cluster) min by (cluster) (skep_node_maintenance) == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is not serving"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/alerts.md#clusternotserving
      # Also fires during a request, which may be unattended. Only `down` should take this long.
      - alert: SkepClusterProlongedOutage
        expr: >-
          skep_cluster_serving == 0 and on (cluster) skep_cluster_down == 0
          unless on (cluster) min by (cluster) (skep_node_state{state="paused"}) == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has not been serving for 10 minutes"
          fix: "skep status; skep recover --dry-run"
          runbook: /usr/share/doc/skep/runbook/alerts.md#clusternotserving
      - alert: SkepHealthCritical
        expr: >-
          skep_condition{severity="critical"} == 1
          and on (cluster) skep_cluster_converged == 1
          and on (cluster) skep_request_in_progress == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            {{ $labels.cluster }} is serving but has a critical condition: {{ $labels.reason }}
          fix: "skep status"
          runbook: /usr/share/doc/skep/runbook/codes.md
      - alert: SkepNodeLost
        expr: >-
          skep_node_state{state="lost"} == 1 and on (cluster) skep_cluster_down == 0
          unless on (cluster, node) skep_node_maintenance == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is lost"
          fix: "skep why {{ $labels.node }}"
          runbook: /usr/share/doc/skep/runbook/alerts.md#nodelost
      - alert: SkepNodeRefused
        expr: skep_node_state{state="refused"} == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} needs operator action"
          fix: "skep why {{ $labels.node }}"
          runbook: /usr/share/doc/skep/runbook/alerts.md#noderefused
      - alert: SkepNodeNotServing
        expr: >-
          skep_node_serving == 0
          and on (cluster, node) skep_node_state{state="paused"} == 0
          and on (cluster) skep_cluster_down == 0
          and on (cluster) skep_request_in_progress == 0
          unless on (cluster, node) skep_node_maintenance == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has not been serving for 5 minutes"
          fix: "skep why {{ $labels.node }}"
          runbook: /usr/share/doc/skep/runbook/alerts.md#nodenotserving
      - alert: SkepReportMissing
        expr: skep_condition{reason=~"ReportMissing|NoHealthSample",severity="warning"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A health report of {{ $labels.cluster }} is missing"
          fix: "skep status"
          runbook: /usr/share/doc/skep/runbook/alerts.md#reportmissing
      - alert: SkepOperationBlocked
        expr: skep_operation_blocked == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "An operation on {{ $labels.cluster }} is blocked"
          fix: "skep operation show"
          runbook: /usr/share/doc/skep/runbook/operations.md#operationblocked
      - alert: SkepVolumeAlmostFull
        expr: skep_node_disk_used_percent > 85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            {{ $labels.disk }} on {{ $labels.node }} of {{ $labels.cluster }} is {{ $value }} % full
          fix: "Free up space or enlarge the disk. A full volume stops the database."
          runbook: /usr/share/doc/skep/runbook/storage.md#volumealmostfull
      - alert: SkepClockSkew
        expr: abs(skep_node_clock_offset_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            The clock of {{ $labels.node }} of {{ $labels.cluster }} is off by
            {{ $value | humanizeDuration }}
          fix: "skep ssh {{ $labels.node }} -- timedatectl"
          runbook: /usr/share/doc/skep/runbook/hosts.md#clockskew
      # Skep's thresholds depend on each certificate's lifetime, so this rule uses its conditions.
      - alert: SkepCertificateExpiring
        expr: skep_condition{reason=~"CertificateExpiring|AuthorityExpiring"} == 1
        for: 5m
        annotations:
          summary: "A certificate or CA of {{ $labels.cluster }} has not been renewed in time"
          fix: "skep status"
          runbook: /usr/share/doc/skep/runbook/certificates.md
      - alert: SkepNoBackup
        expr: skep_cluster_serving == 1 unless skep_backup_last_timestamp_seconds
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has no known backup"
          fix: "skep backup list"
          runbook: /usr/share/doc/skep/runbook/backups.md
      # Skep's thresholds depend on the backup schedule, so this rule uses its warnings.
      - alert: SkepBackupFailing
        expr: skep_backup_warnings > 0 and skep_backup_configured == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Backups or binlog archiving of {{ $labels.cluster }} are failing or late"
          fix: "skep status"
          runbook: /usr/share/doc/skep/runbook/backups.md
  - name: skep-import
    rules:
      - alert: SkepImportStopped
        expr: skep_import_following == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} is not following the server that it imports"
          fix: "skep import status"
          runbook: /usr/share/doc/skep/runbook/accounts.md#importstopped
      - alert: SkepImportLagging
        expr: skep_import_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} is far behind the server that it imports"
          fix: "skep top"
          runbook: /usr/share/doc/skep/runbook/accounts.md#importlagging
  - name: skep-replicas
    rules:
      - alert: SkepSiteClosed
        expr: skep_site_role{role=~"unconfirmed|superseded"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is {{ $labels.role }}, and takes no writes"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/replicas.md
      - alert: SkepReplicaLagging
        expr: >-
          skep_replica_lag_seconds - skep_replica_delay_seconds > 60
          unless on (cluster) skep_replica_state{state="stopped"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} is far behind {{ $labels.source }}"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/replicas.md#replicalagging
      - alert: SkepReplicaNotFollowing
        expr: >-
          sum by (cluster, source) (skep_replica_state{state=~"following|stopped"}) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} is not following {{ $labels.source }}"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/replicas.md
      # The source's own view, which does not depend on the replica's coordinator.
      - alert: SkepPairedReplicaFailing
        expr: skep_condition{reason=~"PairedReplica.*",severity="warning"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The replica {{ $labels.subject }} of {{ $labels.cluster }} does not keep up"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/replicas.md
      - alert: SkepSequencesOnPrimary
        expr: skep_condition{reason="SequencesOnPrimary"} == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} has sequences, which its replicas cannot follow"
          fix: "skep why"
          runbook: /usr/share/doc/skep/runbook/replicas.md#sequencesonprimary
  - name: skep-database
    rules:
      - alert: SkepMemberSlow
        expr: skep_galera_member_slow == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is holding back all writes"
          fix: "skep why {{ $labels.node }}"
          runbook: /usr/share/doc/skep/runbook/performance.md#memberslow
      - alert: SkepFlowControlHigh
        expr: >-
          max by (cluster) (skep_galera_flow_control_paused_ratio) > 0.1
          unless on (cluster) skep_galera_member_slow == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cluster }} receives more writes than its members can apply"
          fix: "skep top"
          runbook: /usr/share/doc/skep/runbook/performance.md#flowcontrolhigh
      - alert: SkepConflictsHigh
        expr: >-
          skep_galera_conflicts_per_second > 1
          and skep_galera_conflicts_per_second > 0.05 * skep_database_commits_per_second
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "Many transactions on {{ $labels.node }} of {{ $labels.cluster }} conflict"
          fix: "Send all writes to the writer port."
          runbook: /usr/share/doc/skep/runbook/performance.md#conflictratehigh
      - alert: SkepConnectionsAlmostExhausted
        expr: skep_database_connections / skep_database_max_connections > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is close to max_connections"
          fix: "Shrink the clients' pools, or raise max_connections in galera.settings."
          runbook: /usr/share/doc/skep/runbook/clients.md#sqltoomanyconnections
      - alert: SkepLongTransaction
        expr: skep_database_longest_transaction_seconds > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A transaction on {{ $labels.node }} of {{ $labels.cluster }} is over an hour old"
          fix: "skep sql {{ $labels.node }} -e 'SELECT * FROM information_schema.INNODB_TRX'"
          runbook: /usr/share/doc/skep/runbook/README.md#end-a-long-transaction
      - alert: SkepIstWindowShort
        expr: max by (cluster) (skep_galera_ist_window_seconds) < 120
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A restarted member of {{ $labels.cluster }} may need a full state transfer"
          fix: "Raise galera.gcache in skep.yaml, then run skep up."
          runbook: /usr/share/doc/skep/runbook/performance.md#gcachetoosmall
