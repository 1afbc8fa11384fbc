# Runs Room Ledger in production: one instance on SQLite or on your EventStoreDB, without a sandbox.
# docs/how-to/go-to-production.md describes .env.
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
      - LIVE_BASE_URL=${LIVE_BASE_URL:?must be set in .env}
      - HOST=0.0.0.0
      - PORT=3000
      - DATA_DIR=/data
      - API_KEYS_FILE=/run/secrets/api-keys.json
      # The port is reachable only from this host, so a request from a private IP address comes from the proxy.
      - TRUSTED_PROXIES=10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
      - AUDIT_CHECKPOINT_SINK=${CONTAINER_SINK:-${AUDIT_CHECKPOINT_SINK:-${CHECKPOINT_DIR:-/checkpoints}}}
      # Replaces the line above in case 4 below. In the other cases, it defines a variable that nothing reads.
      - "${CHECKPOINT_DIR:+_}${CONTAINER_SINK_VOLUME:+_}${AUDIT_S3_ACCESS_KEY_ID:+_}${CONTAINER_SINK:+_}\
        ${AUDIT_CHECKPOINT_SINK:+AUDIT}_CHECKPOINT_SINK=/checkpoints"
    secrets: [{ source: api-keys, target: /run/secrets/api-keys.json }]
    ports: ['127.0.0.1:${SERVICE_PORT:-3000}:3000']
    volumes:
      - data:/data
      # With EventStoreDB, the absolute path of the directory with the signing key and the store's certificates. Otherwise, it is unused.
      - ${CONTAINER_SECRETS_DIR:-unused}:${CONTAINER_SECRETS_DIR:-/unused}:ro
      # Compose cannot tell a directory from a URL, so the first of these variables that is set selects the mount:
      #   1. CHECKPOINT_DIR          An absolute path on the host. The directory has the same path in the container.
      #   2. CONTAINER_SINK_VOLUME   A volume for /checkpoints. An https:// sink needs the value `checkpoints`.
      #   3. AUDIT_S3_ACCESS_KEY_ID  The sink is a bucket.
      #   4. AUDIT_CHECKPOINT_SINK   A directory for /checkpoints.
      # Compose ignores unknown options after the second colon. A URL in case 4 adds a third colon, so Compose stops and prints the advice.
      - "${CHECKPOINT_DIR:-}${CHECKPOINT_DIR:+:}${CHECKPOINT_DIR:-\
        ${CONTAINER_SINK_VOLUME:-}${CONTAINER_SINK_VOLUME:+:/checkpoints:}${CONTAINER_SINK_VOLUME:-\
        ${AUDIT_S3_ACCESS_KEY_ID:+checkpoints:/checkpoints:}${AUDIT_S3_ACCESS_KEY_ID:-\
        ${AUDIT_CHECKPOINT_SINK:-checkpoints}:/checkpoints: for a URL as the sink add the line CONTAINER_SINK_VOLUME=checkpoints to .env}}}"
    healthcheck:
      # A leftover variable can select the wrong mount above, so the check makes `up --wait` fail. It reads the mount table instead of
      # the sink, because the service still records callbacks while a mounted sink fails.
      test:
        - CMD
        - node
        - -e
        - |
          const sink = process.env.AUDIT_CHECKPOINT_SINK
          const mountPoints = fs.readFileSync('/proc/mounts', 'utf8').trim().split('\n').map((line) => line.split(' ')[1])
          const containsSink = (mountPoint) => (path.resolve(sink) + '/').startsWith(mountPoint.replaceAll('\\040', ' ') + '/')
          if (!sink.includes('://') && !mountPoints.some(containsSink)) {
            throw new Error('The sink is not mounted. In .env, set CHECKPOINT_DIR and AUDIT_CHECKPOINT_SINK to its absolute path.')
          }
          fetch('http://127.0.0.1:3000/health/callbacks').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))
      interval: 5s
      timeout: 10s
      retries: 3
      start_period: 60s

secrets:
  api-keys: { file: '${API_KEYS_FILE:-keys.json}' }

volumes:
  # Back up this volume. It contains the inbox and, on SQLite, the ledger and its signing key.
  data:
  checkpoints:
  unused:
