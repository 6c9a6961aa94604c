# Prometheus alert rules for an ipam cluster. docs/reference/alerts.md is generated from them.
# Test the rules with `promtool test rules ipam-alerts-test.yml`.
groups:
  - name: ipam
    rules:
      - alert: IpamNodeDown
        expr: up{job="ipam"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Start or replace the node. If it is running, read the error of the scrape in Prometheus, where 401 or 403 means that Prometheus needs a token. A cluster of three keeps working without one node, but stops accepting writes if a second node fails."

      - alert: IpamNoLeader
        expr: max by (job) (ipam_raft_has_leader) == 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "The cluster has no leader and cannot accept writes"
          description: "Start the missing nodes or repair the network. If a majority of the nodes is permanently lost, see docs/run/recovery.md."

      - alert: IpamNodeNotReady
        expr: ipam_ready == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is running but cannot serve requests"
          description: "Request /api/v1/health from the node to see the cause."

      - alert: IpamWarning
        expr: ipam_warnings > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} reports a warning"
          description: "Run `ipam cluster status` against the node to read the warning, and look it up in docs/run/troubleshooting.md."

      # The next rules cover every condition that /health can report. The label `condition` names
      # the entry in docs/run/troubleshooting.md.
      - alert: IpamDiskHung
        expr: ipam_condition{condition=~"raft_log_stalled|state_stalled"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot serve requests because its disk does not respond"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamStorageBehind
        expr: ipam_condition{condition=~"raft_log_slow|state_slow|state_backlog"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "The disk of {{ $labels.instance }} does not keep up"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamStorageDamaged
        expr: ipam_condition{condition=~"storage_failed|state_damaged|raft_log_damaged|raft_log_incomplete"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The files of {{ $labels.instance }} are damaged or incomplete"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamDiskLacksRoom
        expr: ipam_condition{condition=~"disk_low|snapshot_not_stored|snapshot_not_created"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has too little disk space for its reserve or for a snapshot"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamCannotCommit
        expr: ipam_condition{condition="commit_stalled"} == 1
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "Writes through {{ $labels.instance }} time out because the leader cannot commit"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamNodeCutOff
        expr: ipam_condition{condition=~"no_leader|leader_silent|peer_unreachable|not_a_member|logs_diverged|shutting_down"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not in contact with the whole cluster"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamCatchingUpSlowly
        expr: ipam_condition{condition=~"catching_up|snapshot_in_progress"} == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has been catching up for 30 minutes"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamSettingsDiffer
        expr: ipam_condition{condition=~"settings_differ|setting_ignored"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The settings of {{ $labels.instance }} differ from those of another node or from its data directory"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamCertificateUnusable
        expr: ipam_condition{condition=~"certificate_invalid|certificate_refused|certificate_not_reloaded"} == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has a certificate or CA that cannot be used"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      - alert: IpamSignInImpaired
        expr: ipam_condition{condition=~"sign_in_failing|directory_incomplete"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot rely on its directory or identity provider"
          description: "Request /api/v1/health from the node, and look up the condition {{ $labels.condition }} in docs/run/troubleshooting.md."

      # IpamCertificateEnds covers the node's own certificate.
      - alert: IpamCaEnds
        expr: ipam_condition{condition="certificate_expiring"} == 1 unless on (instance) ipam_tls_certificate_expiry_seconds - time() < 14 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "A CA that {{ $labels.instance }} relies on expires within 14 days"
          description: "Request /api/v1/health from the node to see which CA it is, and change to a new CA as docs/run/tls.md describes."

      - alert: IpamNoRoomForBackup
        expr: ipam_disk_free_bytes < on (job, instance) ipam_file_bytes{file="state.db"} + 256 * 1024 * 1024
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has too little disk space for a copy of state.db"
          description: "Free some disk space. A backup or a snapshot for another node needs room for all of state.db."

      - alert: IpamLeaderFlapping
        expr: increase(ipam_raft_leader_changes_total[10m]) > 5
        labels: {severity: warning}
        annotations:
          summary: "The leader changed more than five times in ten minutes, according to {{ $labels.instance }}"
          description: "Check for slow disks (ipam_raft_log_write_duration_seconds) and for packet loss between the nodes."

      - alert: IpamMemberLags
        expr: ipam_raft_member_lag_entries > 10000
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Member {{ $labels.member }} is {{ $value }} log entries behind the leader"
          description: "Check that member's disk and network."

      - alert: IpamMemberSilent
        expr: ipam_raft_member_last_heard_seconds > 10
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The leader has not heard from member {{ $labels.member }} for {{ $value }} seconds"
          description: "Check that the member is running and reachable."

      - alert: IpamNodeTwice
        expr: increase(ipam_raft_connections_refused_total{reason="twin"}[5m]) > 0 or on (instance) ipam_condition{condition=~"duplicate_node|duplicate_refused"} == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has found two processes that claim to be the same node"
          description: "One of them runs on a copy of the other's disk. Request /api/v1/health to see both addresses, and stop the copy."

      - alert: IpamDroppedNodeRunning
        expr: ipam_condition{condition="dropped_node_running"} == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is contacted by a node that a recovery has dropped"
          description: "Request /api/v1/health to see its address. Empty that node before the old nodes form a second cluster."

      - alert: IpamClockOff
        expr: max by (job, member) (abs(ipam_clock_offset_seconds)) > 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The clock of member {{ $labels.member }} is {{ $value }} seconds off"
          description: "Synchronize this clock with NTP. The cluster's time stays correct as long as a majority of the clocks is correct."

      - alert: IpamDatesDiffer
        expr: ipam_condition{condition="clock_differs"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The dates of new records differ from the clock of {{ $labels.instance }}"
          description: "Check NTP on all nodes."

      - alert: IpamSlowDisk
        expr: histogram_quantile(0.99, sum by (instance, le) (rate(ipam_raft_log_write_duration_seconds_bucket[5m]))) > 0.25
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "More than 1% of the Raft log writes on {{ $labels.instance }} take longer than 250 ms"
          description: "Move the data directory to a faster disk."

      - alert: IpamKeysEvictedEarly
        expr: increase(ipam_idempotency_keys_evicted_total[10m]) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} evicts idempotency keys before their retention has passed"
          description: "A late retry can be executed twice. Raise --idempotency-keys on every node, or lower --idempotency-retention to the time that your clients need."

      - alert: IpamDiskNearlyFull
        expr: ipam_disk_free_bytes < 1e9
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanize1024 }}B of disk space is left on {{ $labels.instance }}"
          description: "Free some disk space. The node gives up leadership when less than 5% of the disk (at most 256 MiB) is free, and it stops when the disk is full."

      - alert: IpamTwoHistories
        expr: max by (instance) (ipam_other_histories) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The history of {{ $labels.instance }} has diverged from that of {{ $value }} of the other nodes"
          description: "Some nodes were rolled back to old disk snapshots. Do not delete any data directory before you have read docs/run/recovery.md."

      # The states are 0 (ok), 1 (unknown), 2 (low) and 3 (full).
      - alert: IpamNetworkNearlyFull
        expr: max by (network, cidr, vrf, supply) (ipam_network_capacity_state) >= 2
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.cidr }} ({{ $labels.network }}, VRF {{ $labels.vrf }}) is running out of its {{ $labels.supply }} supply"
          description: "Release unused addresses, or enlarge the network or its pool. If it is meant to be full, give it the metadata `capacity.warn=no`."

      - alert: IpamAddressConflict
        expr: max by (job) (ipam_address_conflicts) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Addresses that two hosts use: {{ $value }}"
          description: "Request /api/v1/observations/summary to find the networks, and run `ipam observation list CIDR --status conflict`."

      - alert: IpamUnknownHosts
        expr: max by (job) (ipam_unknown_hosts) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: "Hosts that use an address without an allocation: {{ $value }}"
          description: "Request /api/v1/observations/summary to find the networks, and record the hosts with `ipam adopt`. If you remove them from the network instead, run `ipam observation forget`."

      # max() ignores a node that misses reports because it is cut off. It also covers a new node,
      # which has no series for a service that was already silent.
      - alert: IpamServiceDown
        expr: max by (job, id, name, kind) (ipam_service_ok) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.name }} is failing or silent"
          description: "Run `ipam service list` to see its state and its message."

      # Other kinds of services, such as a daily scan, may succeed less often.
      - alert: IpamServiceStuck
        expr: >
          time() - max by (job, id, name, kind) (ipam_service_last_success_timestamp_seconds{kind=~"dns|dhcp"}) > 3600
          and max by (job, id, name, kind) (ipam_service_ok) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "The service {{ $labels.name }} has had no success for more than an hour"
          description: "Run `ipam service list` to see what it is waiting for. Raise the threshold if you synchronize less often."

      # Each node reports the last backup that it sent. max_over_time() also counts a node that has
      # stopped or was replaced since then.
      - alert: IpamBackupMissing
        expr: time() - max by (job) (max_over_time(ipam_last_backup_timestamp_seconds[26h])) > 26 * 3600
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "No node has sent a backup for more than 26 hours"
          description: "Check `journalctl -u ipam-backup` on the backup machine, or schedule backups as docs/run/backup.md describes."

      - alert: IpamCertificateEnds
        expr: ipam_tls_certificate_expiry_seconds - time() < 14 * 86400
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} (port {{ $labels.port }}) expires in {{ $value | humanizeDuration }}"
          description: "Replace the certificate and key, and restart the node if systemd passes them to it. If the node issues its own certificate, its log says why the renewal fails. See docs/run/tls.md."

      - alert: IpamClientSecretFails
        expr: increase(ipam_client_secret_failures_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Sign-ins at {{ $labels.instance }} failed because of the client secret"
          description: "The secret or the directory's service password may have expired. Find the cause in the node's log, and replace the file as docs/run/sign-in.md or docs/run/directory.md describes."

      - alert: IpamErrors
        expr: sum by (instance) (rate(ipam_http_requests_total{status=~"5.."}[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} returns more than one 5xx response per second"
          description: "Check the node's health and log."
