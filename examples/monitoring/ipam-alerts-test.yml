# Tests of the alert rules. Run them with `promtool test rules ipam-alerts-test.yml`.
rule_files: [ipam-alerts.yml]
evaluation_interval: 15s
tests:
  - name: one of two nodes has no room for a copy of its state.db
    interval: 1m
    input_series:
      - {series: 'ipam_disk_free_bytes{job="ipam",instance="a"}', values: '4e9x10'}
      - {series: 'ipam_file_bytes{job="ipam",instance="a",file="state.db"}', values: '5e9x10'}
      - {series: 'ipam_disk_free_bytes{job="ipam",instance="b"}', values: '6e9x10'}
      - {series: 'ipam_file_bytes{job="ipam",instance="b",file="state.db"}', values: '5e9x10'}
    alert_rule_test:
      - eval_time: 6m
        alertname: IpamNoRoomForBackup
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a}
            exp_annotations:
              summary: "a has too little disk space for a copy of state.db"
              description: "Free some disk space. A backup or a snapshot for another node needs room for all of state.db."

  - interval: 15s
    input_series:
      - {series: 'ipam_raft_has_leader{job="ipam",instance="a"}', values: '1x4 0x20'}
      - {series: 'ipam_raft_has_leader{job="ipam",instance="b"}', values: '1x4 0x20'}
      - {series: 'ipam_ready{job="ipam",instance="a"}', values: '1x4 0x20'}
      - {series: 'ipam_raft_leader_changes_total{job="ipam",instance="a"}', values: '0 1 2 3 4 5 6 7 8x20'}
      - {series: 'ipam_disk_free_bytes{job="ipam",instance="b"}', values: '2e9x4 5e8x20'}
      - {series: 'ipam_other_histories{job="ipam",instance="b"}', values: '0x4 2x20'}
      - {series: 'ipam_clock_offset_seconds{job="ipam",instance="a",member="2"}', values: '0x4 -7200x20'}
      - {series: 'ipam_clock_offset_seconds{job="ipam",instance="b",member="3"}', values: '0.5x24'}
      - {series: 'ipam_raft_member_lag_entries{job="ipam",instance="a",member="3"}', values: '0x4 20000x20'}
      - {series: 'ipam_network_capacity_state{network="net-1",cidr="10.0.0.0/24",vrf="default",supply="static"}', values: '2x24'}
      - {series: 'ipam_network_capacity_state{network="net-1",cidr="10.0.0.0/24",vrf="default",supply="dhcp"}', values: '1x24'}
      - {series: 'ipam_network_capacity_state{network="net-2",cidr="10.1.0.0/24",vrf="default",supply="static"}', values: '0x24'}
      - {series: 'ipam_network_capacity_state{network="net-2",cidr="10.1.0.0/24",vrf="default",supply="dhcp"}', values: '3x24'}
      - {series: 'ipam_raft_connections_refused_total{job="ipam",instance="a",reason="twin"}', values: '0x8 1 2 3x20'}
      - {series: 'ipam_warnings{job="ipam",instance="b"}', values: '1x24'}
      # The test starts at Unix time 0, so these certificates expire in one day and in 20 days.
      - {series: 'ipam_tls_certificate_expiry_seconds{job="ipam",instance="a",port="http"}', values: '86400x24'}
      - {series: 'ipam_tls_certificate_expiry_seconds{job="ipam",instance="b",port="http"}', values: '1728000x24'}
    alert_rule_test:
      - eval_time: 4m
        alertname: IpamWarning
      - eval_time: 6m
        alertname: IpamWarning
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: b}
            exp_annotations:
              summary: "b reports a warning"
              description: "Run `ipam cluster status` against the node to read the warning, and look it up in docs/run/troubleshooting.md."
      - eval_time: 3m
        alertname: IpamCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a, port: http}
            exp_annotations:
              summary: "The certificate of a (port http) expires in 23h 57m 0s"
              description: "Replace the certificate and key, and restart the node if systemd passes them to it. If the node issues its own certificate, its log says why the renewal fails. See docs/run/tls.md."
      - eval_time: 1m
        alertname: IpamNoLeader
      - eval_time: 3m
        alertname: IpamNoLeader
        exp_alerts:
          - exp_labels: {severity: critical, job: ipam}
            exp_annotations:
              summary: "The cluster has no leader and cannot accept writes"
              description: "Start the missing nodes or repair the network. If a majority of the nodes is permanently lost, see docs/run/recovery.md."
      - eval_time: 3m
        alertname: IpamNodeNotReady
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a}
            exp_annotations:
              summary: "a is running but cannot serve requests"
              description: "Request /api/v1/health from the node to see the cause."
      - eval_time: 3m
        alertname: IpamLeaderFlapping
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a}
            exp_annotations:
              summary: "The leader changed more than five times in ten minutes, according to a"
              description: "Check for slow disks (ipam_raft_log_write_duration_seconds) and for packet loss between the nodes."
      - eval_time: 1m
        alertname: IpamClockOff
      - eval_time: 3m
        alertname: IpamClockOff
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, member: "2"}
            exp_annotations:
              summary: "The clock of member 2 is 7200 seconds off"
              description: "Synchronize this clock with NTP. The cluster's time stays correct as long as a majority of the clocks is correct."
      - eval_time: 5m
        alertname: IpamMemberLags
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a, member: "3"}
            exp_annotations:
              summary: "Member 3 is 20000 log entries behind the leader"
              description: "Check that member's disk and network."
      - eval_time: 5m
        alertname: IpamDiskNearlyFull
        exp_alerts:
          - exp_labels: {severity: critical, job: ipam, instance: b}
            exp_annotations:
              summary: "476.8MiB of disk space is left on b"
              description: "Free some disk space. The node gives up leadership when less than 5% of the disk (at most 256 MiB) is free, and it stops when the disk is full."
      - eval_time: 1m
        alertname: IpamNodeTwice
      - eval_time: 3m
        alertname: IpamNodeTwice
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a, reason: twin}
            exp_annotations:
              summary: "a has found two processes that claim to be the same node"
              description: "One of them runs on a copy of the other's disk. Request /api/v1/health to see both addresses, and stop the copy."
      - eval_time: 1m
        alertname: IpamTwoHistories
      - eval_time: 3m
        alertname: IpamTwoHistories
        exp_alerts:
          - exp_labels: {severity: critical, instance: b}
            exp_annotations:
              summary: "The history of b has diverged from that of 2 of the other nodes"
              description: "Some nodes were rolled back to old disk snapshots. Do not delete any data directory before you have read docs/run/recovery.md."
      - eval_time: 3m
        alertname: IpamNetworkNearlyFull
        exp_alerts:
          - exp_labels: {severity: warning, network: net-1, cidr: 10.0.0.0/24, vrf: default, supply: static}
            exp_annotations:
              summary: "10.0.0.0/24 (net-1, VRF default) is running out of its static supply"
              description: "Release unused addresses, or enlarge the network or its pool. If it is meant to be full, give it the metadata `capacity.warn=no`."
          - exp_labels: {severity: warning, network: net-2, cidr: 10.1.0.0/24, vrf: default, supply: dhcp}
            exp_annotations:
              summary: "10.1.0.0/24 (net-2, VRF default) is running out of its dhcp supply"
              description: "Release unused addresses, or enlarge the network or its pool. If it is meant to be full, give it the metadata `capacity.warn=no`."
  - interval: 1m
    input_series:
      - {series: 'ipam_address_conflicts{job="ipam",instance="a"}', values: '0x4 2x70'}
      - {series: 'ipam_address_conflicts{job="ipam",instance="b"}', values: '0x4 2x70'}
      - {series: 'ipam_unknown_hosts{job="ipam",instance="a"}', values: '0x4 3x70'}
    alert_rule_test:
      - eval_time: 4m
        alertname: IpamAddressConflict
      - eval_time: 7m
        alertname: IpamAddressConflict
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam}
            exp_annotations:
              summary: "Addresses that two hosts use: 2"
              description: "Request /api/v1/observations/summary to find the networks, and run `ipam observation list CIDR --status conflict`."
      - eval_time: 60m
        alertname: IpamUnknownHosts
      - eval_time: 70m
        alertname: IpamUnknownHosts
        exp_alerts:
          - exp_labels: {severity: info, job: ipam}
            exp_annotations:
              summary: "Hosts that use an address without an allocation: 3"
              description: "Request /api/v1/observations/summary to find the networks, and record the hosts with `ipam adopt`. If you remove them from the network instead, run `ipam observation forget`."

  # The test begins at time 0. Node b sent the latest backup 25.5 hours earlier, and it soon stops.
  - name: backups come from changing nodes and then stop
    interval: 5m
    input_series:
      - series: 'ipam_last_backup_timestamp_seconds{job="ipam", instance="a"}'
        values: '-200000x19'
      - series: 'ipam_last_backup_timestamp_seconds{job="ipam", instance="b"}'
        values: '-91800x1 stale'
      - series: 'ipam_last_backup_timestamp_seconds{job="ipam", instance="c"}'
        values: '-300000x19'
    alert_rule_test:
      - {eval_time: 85m, alertname: IpamBackupMissing}
      - eval_time: 95m
        alertname: IpamBackupMissing
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam}
            exp_annotations:
              summary: "No node has sent a backup for more than 26 hours"
              description: "Check `journalctl -u ipam-backup` on the backup machine, or schedule backups as docs/run/backup.md describes."

  - name: one service is silent, one is pending, and one node misses the reports of a third
    interval: 5m
    input_series:
      - series: 'ipam_service_ok{job="ipam", instance="a", id="service-d", name="dead", kind="dhcp"}'
        values: '0x20'
      - series: 'ipam_service_last_success_timestamp_seconds{job="ipam", instance="a", id="service-d", name="dead", kind="dhcp"}'
        values: '0x20'
      - series: 'ipam_service_ok{job="ipam", instance="a", id="service-w", name="waiting", kind="dhcp"}'
        values: '1x20'
      - series: 'ipam_service_last_success_timestamp_seconds{job="ipam", instance="a", id="service-w", name="waiting", kind="dhcp"}'
        values: '0x20'
      - series: 'ipam_service_ok{job="ipam", instance="a", id="service-f", name="fine", kind="dhcp"}'
        values: '1x20'
      - series: 'ipam_service_last_success_timestamp_seconds{job="ipam", instance="a", id="service-f", name="fine", kind="dhcp"}'
        values: '0+300x20'
      - series: 'ipam_service_ok{job="ipam", instance="b", id="service-f", name="fine", kind="dhcp"}'
        values: '0x20'
      - series: 'ipam_service_last_success_timestamp_seconds{job="ipam", instance="b", id="service-f", name="fine", kind="dhcp"}'
        values: '0x20'
    alert_rule_test:
      - eval_time: 10m
        alertname: IpamServiceDown
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, id: service-d, name: dead, kind: dhcp}
            exp_annotations:
              summary: "The service dead is failing or silent"
              description: "Run `ipam service list` to see its state and its message."
      - {eval_time: 85m, alertname: IpamServiceStuck}
      - eval_time: 100m
        alertname: IpamServiceStuck
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, id: service-w, name: waiting, kind: dhcp}
            exp_annotations:
              summary: "The service waiting has had no success for more than an hour"
              description: "Run `ipam service list` to see what it is waiting for. Raise the threshold if you synchronize less often."

  - name: idempotency keys are evicted on one of two nodes
    interval: 1m
    input_series:
      - series: 'ipam_idempotency_keys_evicted_total{job="ipam", instance="a"}'
        values: '0+100x5'
      - series: 'ipam_idempotency_keys_evicted_total{job="ipam", instance="b"}'
        values: '7+0x5'
    alert_rule_test:
      - eval_time: 5m
        alertname: IpamKeysEvictedEarly
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a}
            exp_annotations:
              summary: "a evicts idempotency keys before their retention has passed"
              description: "A late retry can be executed twice. Raise --idempotency-keys on every node, or lower --idempotency-retention to the time that your clients need."

  - name: one sign-in fails because of the client secret
    interval: 1m
    input_series:
      - series: 'ipam_client_secret_failures_total{job="ipam", instance="a"}'
        values: '0x5 1x70'
    alert_rule_test:
      - {eval_time: 5m, alertname: IpamClientSecretFails}
      - eval_time: 10m
        alertname: IpamClientSecretFails
        exp_alerts:
          - exp_labels: {severity: warning, job: ipam, instance: a}
            exp_annotations:
              summary: "Sign-ins at a failed because of the client secret"
              description: "The secret or the directory's service password may have expired. Find the cause in the node's log, and replace the file as docs/run/sign-in.md or docs/run/directory.md describes."
      - {eval_time: 70m, alertname: IpamClientSecretFails}
