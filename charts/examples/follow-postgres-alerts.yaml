# Monitors the follower of follow-postgres.yaml. Needs the definitions of the Prometheus operator.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: products-follower
spec:
  selector:
    matchLabels: {app.kubernetes.io/name: products-follower}
  podMetricsEndpoints:
    - port: metrics
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: products-follower
spec:
  groups:
    - name: vecraft-follow
      rules:
        - alert: VecraftFollowerDown
          expr: absent(vecraft_follow_lag_seconds{collection="products"})
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: Nothing follows the table of products
            description: Searches are out of date, and PostgreSQL keeps WAL up to max_slot_wal_keep_size.
        - alert: VecraftFollowerLags
          expr: vecraft_follow_lag_seconds > 60
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.collection }} is {{ $value | humanizeDuration }} behind its table"
            description: vecraft follow status shows the problem, or the progress of a scan.
        - alert: VecraftFollowerRetainsWal
          expr: vecraft_follow_retained_wal_bytes > 5e9
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: PostgreSQL keeps {{ $value | humanize1024 }}B of WAL for {{ $labels.collection }}
            description: The follower is behind, or a transaction has been open for long. Beyond max_slot_wal_keep_size the slot is lost, and a scan follows.
        - alert: VecraftFollowerRefusedRows
          expr: vecraft_follow_refused_rows > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: "{{ $labels.collection }} has refused {{ $value }} rows"
            description: vecraft follow status lists them with their reasons.
