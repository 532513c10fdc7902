# Alert rules for Prometheus over what `skep serve` tells at /metrics.  The coordinator's own alerts say why; these
# say it where people already look, and that the coordinator itself is gone.
groups:
  - name: skep
    rules:
      - alert: SkepCoordinatorGone
        expr: up{job="skep"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "nobody watches: the coordinator at {{ $labels.instance }} does not answer"
          next: "systemctl status 'skep-coordinator@*'; the nodes go on by themselves meanwhile"
      - alert: SkepNotWatched
        expr: skep_watched == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "nobody watches: the coordinator at {{ $labels.instance }} runs, and cannot go on"
          next: "skep status; journalctl -u 'skep-coordinator@*'"
      - alert: SkepViewOld
        expr: skep_view_age_seconds > 60 and on (cluster) skep_watched == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "what is told of {{ $labels.cluster }} is {{ $value | humanizeDuration }} old"
          next: "journalctl -u skep-coordinator@{{ $labels.cluster }}"
      - alert: SkepClusterDoesNotServe
        expr: >-
          skep_cluster_serves == 0 and on (cluster) skep_cluster_down == 0 and on (cluster) skep_change_under_way == 0
          unless on (cluster) min by (cluster) (skep_node_beside{state="paused"}) == 1
        for: 15s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} does not serve"
          next: "skep status; skep recover --dry-run"
      # Also while a change goes on, whose asker may have left: none takes so long but `down`.
      - alert: SkepClusterStaysAway
        expr: >-
          skep_cluster_serves == 0 and on (cluster) skep_cluster_down == 0
          unless on (cluster) min by (cluster) (skep_node_beside{state="paused"}) == 1
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} has not served for 10 minutes"
          next: "skep status; skep recover --dry-run"
      - alert: SkepHealthCritical
        expr: >-
          skep_condition{severity="critical"} == 1
          and on (cluster) skep_cluster_as_wanted == 1 and on (cluster) skep_change_under_way == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.cluster }} is serving but has a critical condition: {{ $labels.reason }}"
          next: "skep status"
      - alert: SkepNodeLost
        expr: skep_node_beside{state="lost"} == 1 and on (cluster) skep_cluster_down == 0
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} is lost"
          next: "skep why {{ $labels.node }}"
      - alert: SkepNodeRefused
        expr: skep_node_beside{state="refused"} == 1
        for: 30s
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} waits for a person"
          next: "skep why {{ $labels.node }}"
      - alert: SkepNodeDoesNotServe
        expr: >-
          skep_node_serves == 0
          and on (cluster, node) skep_node_beside{state="paused"} == 0
          and on (cluster) skep_cluster_down == 0 and on (cluster) skep_change_under_way == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.node }} of {{ $labels.cluster }} has not served for 5 minutes"
          next: "skep why {{ $labels.node }}"
      - alert: SkepDiskFills
        expr: skep_node_disk_used_percent > 85
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.disk }} on {{ $labels.node }} of {{ $labels.cluster }} is {{ $value }} % full"
          next: "a full volume stops the database: make room, or a larger disk"
      - alert: SkepClockApart
        expr: abs(skep_node_clock_offset_seconds) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "the clock of {{ $labels.node }} of {{ $labels.cluster }} is {{ $value | humanizeDuration }} apart"
          next: "skep ssh {{ $labels.node }} -- timedatectl"
