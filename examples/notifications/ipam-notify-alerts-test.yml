# Tests of the alert rules. Run them with `promtool test rules ipam-notify-alerts-test.yml`.
rule_files: [ipam-notify-alerts.yml]
evaluation_interval: 1m
tests:
  # The receiver of "chat" recovers after twelve minutes, and that of "cmdb" does not recover.
  - interval: 1m
    input_series:
      - {series: 'ipam_notify_lag_seconds{instance="a",name="chat"}', values: '0+60x12 0x20'}
      - {series: 'ipam_notify_lag_seconds{instance="a",name="cmdb"}', values: '0+60x32'}
    alert_rule_test:
      - {eval_time: 12m, alertname: IpamNotifyLagging}
      - eval_time: 20m
        alertname: IpamNotifyLagging
        exp_alerts:
          - exp_labels: {severity: warning, instance: a, name: cmdb}
            exp_annotations:
              summary: "The notifications of cmdb on a are more than 10 minutes late"
              description: "Read the receiver's error in `ipam service list`."

  # "chat" works, "cmdb" fails after ten minutes, and the metrics of "mail" disappear after ten minutes.
  - interval: 1m
    input_series:
      - {series: 'ipam_notify_last_success_timestamp_seconds{instance="a",name="chat"}', values: '0+60x40'}
      - {series: 'ipam_notify_last_success_timestamp_seconds{instance="a",name="cmdb"}', values: '0+60x10 600x30'}
      - {series: 'ipam_notify_last_success_timestamp_seconds{instance="a",name="mail"}', values: '0+60x10 stale'}
    alert_rule_test:
      - {eval_time: 25m, alertname: IpamNotifyStopped}
      - eval_time: 35m
        alertname: IpamNotifyStopped
        exp_alerts:
          - exp_labels: {severity: critical, instance: a, name: cmdb}
            exp_annotations:
              summary: "cmdb on a has had no success for more than 15 minutes"
              description: "Check the service with `systemctl status`."
          - exp_labels: {severity: critical, instance: a, name: mail}
            exp_annotations:
              summary: "mail on a has had no success for more than 15 minutes"
              description: "Check the service with `systemctl status`."
