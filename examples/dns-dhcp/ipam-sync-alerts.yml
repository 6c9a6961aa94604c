# Prometheus alert rules for `ipam dns sync` and `ipam dhcp sync`. docs/reference/service-reports.md
# says how to collect the metrics.
# Test the rules with `promtool test rules ipam-sync-alerts-test.yml`.
#
# The metrics of a stopped service either stop changing or disappear. max_over_time() covers both cases.
# An alert for metrics that have disappeared ends after one day.
groups:
  - name: ipam-sync
    rules:
      # The threshold is three times the default --interval. Raise it if you use a longer interval.
      - alert: IpamDnsSyncStopped
        expr: time() - max_over_time(ipam_dns_last_success_timestamp_seconds[1d]) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not synchronized the zone {{ $labels.zone }} for more than 15 minutes"
          description: "Run `systemctl status ipam-dns-sync`."

      - alert: IpamDnsOutOfSync
        expr: ipam_dns_in_sync == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot update the zone {{ $labels.zone }}"
          description: "Read the service's journal, and look up the error in docs/reference/dns-rules.md."

      - alert: IpamDnsConflicts
        expr: ipam_dns_conflicts > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Conflicts keep {{ $value }} of the planned records out of the zone {{ $labels.zone }}"
          description: "List the conflicts with `ipam dns sync --dry-run`."

      - alert: IpamDhcpSyncStopped
        expr: time() - max_over_time(ipam_dhcp_last_success_timestamp_seconds[1d]) > 900 or time() - max_over_time(ipam_dhcp6_last_success_timestamp_seconds[1d]) > 900
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has not synchronized its DHCP server for more than 15 minutes"
          description: "Run `systemctl status 'ipam-dhcp-sync*'`."

      # A Kea pair postpones reloads. The threshold is twice the default --reload-interval.
      - alert: IpamDhcpOutOfSync
        expr: (ipam_dhcp_in_sync == 0 and time() - ipam_dhcp_last_success_timestamp_seconds > 600) or (ipam_dhcp6_in_sync == 0 and time() - ipam_dhcp6_last_success_timestamp_seconds > 600)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot update its DHCP server"
          description: "Read the service's journal, and look up the error in docs/reference/dhcp-rules.md."
