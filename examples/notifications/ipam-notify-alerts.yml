# Prometheus alert rules for `ipam notify`. docs/reference/service-reports.md says how to collect the metrics.
# Test the rules with `promtool test rules ipam-notify-alerts-test.yml`.
groups:
  - name: ipam-notify
    rules:
      # The threshold is twice the longest delay between two attempts.
      - alert: IpamNotifyLagging
        expr: ipam_notify_lag_seconds > 600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The notifications of {{ $labels.name }} on {{ $labels.instance }} are more than 10 minutes late"
          description: "Read the receiver's error in `ipam service list`."

      # The metrics of a stopped process either stop changing or disappear. max_over_time() covers both
      # cases. An alert for metrics that have disappeared ends after one day.
      - alert: IpamNotifyStopped
        expr: time() - max_over_time(ipam_notify_last_success_timestamp_seconds[1d]) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.name }} on {{ $labels.instance }} has had no success for more than 15 minutes"
          description: "Check the service with `systemctl status`."
