# Runs Room Ledger in production: one instance on SQLite or on your EventStoreDB, without a sandbox.
# docs/how-to/run-with-compose.md explains how to create .env.
#
#   docker compose -f docker-compose.production.yml up --wait
#   docker compose -f docker-compose.production.yml --profile monitoring up --wait   adds Prometheus and Grafana
#   docker compose -f docker-compose.production.yml exec service room-ledger doctor  checks the running service
#   docker compose -f docker-compose.production.yml logs service                     says why it is unhealthy
name: room-ledger-production
include: [deploy/monitoring/docker-compose.yml]

services:
  service:
    image: room-ledger:0.16.0 # Apache-2.0. It contains Node (MIT) on Debian.
    build: .
    # Adds the health check, and mounts the checkpoint sink that `init --compose --sink` has written to .env. Without a sink, checkpoints go
    # to the volume `checkpoints`, which does not protect them.
    extends: { file: docker-compose.sink.yml, service: sink }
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
      - LIVE_BASE_URL=${LIVE_BASE_URL:?must be set in .env}
      - HOST=0.0.0.0
      - PORT=3000
      - DATA_DIR=/data
      - API_KEYS_FILE=/run/secrets/api-keys.json
      # The port is reachable only from this host, so a request from a private IP address comes from the proxy.
      - TRUSTED_PROXIES=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    secrets: [{ source: api-keys, target: /run/secrets/api-keys.json }]
    ports: ['127.0.0.1:${SERVICE_PORT:-3000}:3000']
    volumes:
      - data:/data
      # With EventStoreDB, the absolute path of the directory with the signing key and the store's certificates. Otherwise, it is unused.
      - ${CONTAINER_SECRETS_DIR:-unused}:${CONTAINER_SECRETS_DIR:-/unused}:ro

secrets:
  api-keys: { file: '${API_KEYS_FILE:-keys.json}' }

volumes:
  # Back up this volume. It contains the inbox and, on SQLite, the ledger and its signing key.
  data:
  checkpoints:
  unused:
