global:
  scrape_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  - job_name: room-ledger
    # If METRICS_SCOPE=metrics:read protects the metrics, provide a file that contains only the secret of a key with that scope.
    # authorization: { credentials_file: /run/secrets/metrics-key }
    static_configs:
      - targets: ['service:3000']
