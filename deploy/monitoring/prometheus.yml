global:
  scrape_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: room-ledger
    # If METRICS_SCOPE is set, this file must contain an API key with that scope. With Compose, set PROMETHEUS_KEY_FILE.
    authorization: { credentials_file: metrics-key }
    static_configs:
      - targets: ['service:3000']
