# Runs Room Ledger in production: one instance on SQLite, without a sandbox. docs/how-to/go-to-production.md describes .env.
#
#   docker compose -f docker-compose.production.yml up --wait
#   docker compose -f docker-compose.production.yml --profile monitoring up --wait   adds Prometheus and Grafana
name: room-ledger-production
include: [deploy/monitoring/docker-compose.yml]

services:
  service:
    image: room-ledger:0.5.0 # Apache-2.0. It contains Node (MIT) on Debian.
    build: .
    restart: unless-stopped
    user: '1000:1000'
    init: true
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ['no-new-privileges:true']
    mem_limit: 4g
    pids_limit: 256
    # The service exits within 10 s of SIGTERM.
    stop_grace_period: 15s
    env_file: [{ path: .env, required: false }]
    environment:
      # Required, because without it the service would start a sandbox.
      LIVE_BASE_URL: ${LIVE_BASE_URL:?must be set in .env}
      HOST: 0.0.0.0
      PORT: '3000'
      DATA_DIR: /data
      API_KEYS_FILE: /run/secrets/api-keys.json
      # CONTAINER_SINK and CONTAINER_SINK_VOLUME are for .env files that were written for 0.3.0.
      AUDIT_CHECKPOINT_SINK: ${CONTAINER_SINK:-${AUDIT_CHECKPOINT_SINK:-${CHECKPOINT_DIR:-/checkpoints}}}
      # The port is reachable only from this host, so a request from a private IP address comes from the proxy.
      TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    secrets: [{ source: api-keys, target: /run/secrets/api-keys.json }]
    ports: ['127.0.0.1:${SERVICE_PORT:-3000}:3000']
    volumes:
      - data:/data
      # If the sink is a directory of the host, set CHECKPOINT_DIR to its absolute path. It has the same path in the container.
      - ${CHECKPOINT_DIR:-${CONTAINER_SINK_VOLUME:-checkpoints}}:${CHECKPOINT_DIR:-/checkpoints}
    healthcheck:
      test:
        [CMD, node, -e, "fetch('http://127.0.0.1:3000/health/callbacks').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
      interval: 5s
      timeout: 10s
      retries: 3
      start_period: 60s

secrets:
  api-keys: { file: '${API_KEYS_FILE:-keys.json}' }

volumes:
  # Back up this volume. It contains the ledger, its signing key, and the inbox.
  data:
  checkpoints:
