# Tests of the alert rules. Run them with `promtool test rules ipam-sync-alerts-test.yml`.
rule_files: [ipam-sync-alerts.yml]
evaluation_interval: 1m
tests:
  # Instance a works, b hangs after ten minutes, and the metrics of c disappear after ten minutes.
  - interval: 1m
    input_series:
      - {series: 'ipam_dns_last_success_timestamp_seconds{instance="a",zone="example.com"}', values: '0+60x40'}
      - {series: 'ipam_dns_last_success_timestamp_seconds{instance="b",zone="example.com"}', values: '0+60x10 600x30'}
      - {series: 'ipam_dns_last_success_timestamp_seconds{instance="c",zone="example.com"}', values: '0+60x10 stale'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="a"}', values: '0+60x40'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="b"}', values: '0+60x10 600x30'}
      - {series: 'ipam_dhcp6_last_success_timestamp_seconds{instance="c"}', values: '0+60x10 stale'}
    alert_rule_test:
      - {eval_time: 25m, alertname: IpamDnsSyncStopped}
      - {eval_time: 25m, alertname: IpamDhcpSyncStopped}
      - eval_time: 35m
        alertname: IpamDnsSyncStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: b, zone: example.com}
            exp_annotations:
              summary: "b has not synchronized the zone example.com for more than 15 minutes"
              description: "Run `systemctl status ipam-dns-sync`."
          - exp_labels: {severity: critical, instance: c, zone: example.com}
            exp_annotations:
              summary: "c has not synchronized the zone example.com for more than 15 minutes"
              description: "Run `systemctl status ipam-dns-sync`."
      - eval_time: 35m
        alertname: IpamDhcpSyncStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: "b has not synchronized its DHCP server for more than 15 minutes"
              description: "Run `systemctl status 'ipam-dhcp-sync*'`."
          - exp_labels: {severity: critical, instance: c}
            exp_annotations:
              summary: "c has not synchronized its DHCP server for more than 15 minutes"
              description: "Run `systemctl status 'ipam-dhcp-sync*'`."

  # Instance a recovers after three minutes, and b does not recover.
  - interval: 1m
    input_series:
      - {series: 'ipam_dns_in_sync{instance="a",zone="example.com"}', values: '1 0 0 0 1x20'}
      - {series: 'ipam_dns_in_sync{instance="b",zone="example.com"}', values: '1 0x23'}
      - {series: 'ipam_dns_conflicts{instance="a",zone="example.com"}', values: '0 1 1 1 0x20'}
      - {series: 'ipam_dns_conflicts{instance="b",zone="example.com"}', values: '0 2x23'}
      - {series: 'ipam_dhcp_in_sync{instance="a"}', values: '1 0 0 0 1x20'}
      - {series: 'ipam_dhcp_in_sync{instance="b"}', values: '1 0x23'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="a"}', values: '0x3 240+60x20'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="b"}', values: '0x24'}
      # Instance c belongs to a pair that always has changes, and it reloads every six minutes.
      - {series: 'ipam_dhcp_in_sync{instance="c"}', values: '0x24'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="c"}', values: '0x5 360x5 720x5 1080x5'}
    alert_rule_test:
      - {eval_time: 3m, alertname: IpamDnsOutOfSync}
      - {eval_time: 3m, alertname: IpamDnsConflicts}
      - {eval_time: 3m, alertname: IpamDhcpOutOfSync}
      - eval_time: 7m
        alertname: IpamDnsOutOfSync
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, zone: example.com}
            exp_annotations:
              summary: "b cannot update the zone example.com"
              description: "Read the service's journal, and look up the error in docs/reference/dns-rules.md."
      - eval_time: 15m
        alertname: IpamDhcpOutOfSync
        exp_alerts:
          - exp_labels: {severity: warning, instance: b}
            exp_annotations:
              summary: "b cannot update its DHCP server"
              description: "Read the service's journal, and look up the error in docs/reference/dhcp-rules.md."
      - eval_time: 20m
        alertname: IpamDnsConflicts
        exp_alerts:
          - exp_labels: {severity: warning, instance: b, zone: example.com}
            exp_annotations:
              summary: "Conflicts keep 2 of the planned records out of the zone example.com"
              description: "List the conflicts with `ipam dns sync --dry-run`."

  # The synchronization of DHCPv6 fails beside a working one of DHCPv4.
  - interval: 1m
    input_series:
      - {series: 'ipam_dhcp_in_sync{instance="a"}', values: '1x20'}
      - {series: 'ipam_dhcp_last_success_timestamp_seconds{instance="a"}', values: '0+60x20'}
      - {series: 'ipam_dhcp6_in_sync{instance="a"}', values: '0x20'}
      - {series: 'ipam_dhcp6_last_success_timestamp_seconds{instance="a"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 15m
        alertname: IpamDhcpOutOfSync
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations:
              summary: "a cannot update its DHCP server"
              description: "Read the service's journal, and look up the error in docs/reference/dhcp-rules.md."
