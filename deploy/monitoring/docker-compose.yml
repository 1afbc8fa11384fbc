# Prometheus and Grafana for a service named `service`. The repository's compose files include this one under --profile monitoring.
x-monitoring: &monitoring
  profiles: [monitoring]
  restart: unless-stopped
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']
  mem_limit: 1g
  pids_limit: 512

services:
  prometheus:
    <<: *monitoring
    image: prom/prometheus:v3.5.0 # Apache-2.0
    ports: ['127.0.0.1:${PROMETHEUS_PORT:-9090}:9090']
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
      - { source: alerts, target: /etc/prometheus/alerts.yml }
      - { source: metrics-key, target: /etc/prometheus/metrics-key }
    volumes: ['prometheus-data:/prometheus']
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=/dev/null, 'http://127.0.0.1:9090/-/healthy']
      interval: 5s
      timeout: 5s
      retries: 3
      start_period: 30s

  grafana:
    <<: *monitoring
    image: grafana/grafana:12.1.1 # AGPL-3.0
    depends_on: { prometheus: { condition: service_healthy } }
    environment:
      GF_SECURITY_ADMIN_PASSWORD: ${GRAFANA_PASSWORD:-admin}
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: 'false'
    ports: ['127.0.0.1:${GRAFANA_PORT:-3030}:3000']
    configs:
      - { source: grafana-datasources, target: /etc/grafana/provisioning/datasources/room-ledger.yml }
      - { source: grafana-dashboards, target: /etc/grafana/provisioning/dashboards/room-ledger.yml }
      - { source: dashboard, target: /etc/grafana/dashboards/room-ledger.json }
    volumes: ['grafana-data:/var/lib/grafana']
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=/dev/null, 'http://127.0.0.1:3000/api/health']
      interval: 5s
      timeout: 5s
      retries: 3
      start_period: 60s

configs:
  prometheus: { file: prometheus.yml }
  alerts: { file: alerts.yml }
  # The absolute path of a file with an API key for /metrics. The default is a placeholder, which is enough without METRICS_SCOPE.
  metrics-key: { file: '${PROMETHEUS_KEY_FILE:-metrics-key}' }
  grafana-datasources: { file: grafana-datasources.yml }
  grafana-dashboards: { file: grafana-dashboards.yml }
  dashboard: { file: dashboard.json }

volumes:
  prometheus-data:
  grafana-data:
