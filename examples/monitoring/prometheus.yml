# A Prometheus configuration for a cluster of three nodes. If the nodes require tokens or use TLS, add
# the settings from docs/run/monitoring.md to the scrape job.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - ipam-alerts.yml

scrape_configs:
  - job_name: ipam
    static_configs:
      - targets: ["node1.example.com:8080", "node2.example.com:8080", "node3.example.com:8080"]
