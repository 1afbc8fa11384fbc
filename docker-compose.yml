# Runs Room Ledger on EventStoreDB, for evaluation or as the starting point of your own deployment.
#
#   docker compose up --wait                          one service, one EventStoreDB node, and the vendor sandbox with demo rooms
#   docker compose --profile cluster up --wait proxy  three EventStoreDB nodes with TLS, and two services behind a proxy
#   docker compose --profile monitoring up --wait     the first setup, plus Prometheus and Grafana
#   docker compose logs service                       says why a service is unhealthy
#
# The default server image, KurrentDB 26, is built for AMD64. To use EventStoreDB 24.10, see docker-compose.eventstoredb-24.yml.
#
# ALL KEYS AND SECRETS IN THIS FILE ARE PUBLIC, so every port is published on loopback only.
# docs/how-to/run-on-eventstoredb.md lists what to change for production.
# For a production setup, see docker-compose.production.yml.
name: room-ledger
include: [deploy/monitoring/docker-compose.yml]

x-room-ledger: &room-ledger
  image: room-ledger:0.16.0 # Apache-2.0. It contains Node (MIT) on Debian.
  # The `image` service builds the image.
  pull_policy: never
  depends_on: { image: { condition: service_completed_successfully } }
  mem_limit: 4g
  pids_limit: 256
  user: '1000:1000'
  # Lets the service stop promptly during startup. A container's first process ignores signals until it installs a handler.
  init: true
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  security_opt: ['no-new-privileges:true']

x-service: &service
  <<: *room-ledger
  restart: unless-stopped
  # The service exits within 10 s of SIGTERM.
  stop_grace_period: 15s
  secrets: [{ source: api-keys, target: /run/secrets/api-keys.json }]
  healthcheck: &service-healthcheck
    test:
      [CMD, node, -e, "fetch('http://127.0.0.1:3000/health/callbacks').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
    interval: 5s
    timeout: 10s
    retries: 3
    start_period: 60s

x-service-environment: &service-environment
  HOST: 0.0.0.0
  PORT: '3000'
  DATA_DIR: /data
  # Allows the sandbox as LIVE_BASE_URL, without TLS and with public secrets. Remove this setting for the real vendor.
  SANDBOX: allow
  LIVE_SDK_APP_ID: '1400000000'
  LIVE_ADMIN_ACCOUNT: administrator
  LIVE_SECRET_KEY: &trying-secret-key 00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff
  LIVE_CALLBACK_TOKEN: &trying-token trying-only-callback-token
  API_KEYS_FILE: /run/secrets/api-keys.json
  AUDIT_SIGNING_KEY_FILE: /keys/audit-key.pem
  # `restore --to-prefix` asks you to set this, in .env or in the shell.
  EVENT_STORE_PREFIX: '${EVENT_STORE_PREFIX:-}'

x-sandbox: &sandbox
  <<: *room-ledger
  entrypoint: [node, dist/apps/sandbox/src/main.js]
  restart: unless-stopped
  stop_grace_period: 5s
  healthcheck:
    test: [CMD, node, -e, "fetch('http://127.0.0.1:3001/_sandbox/rooms').then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
    interval: 5s
    timeout: 5s
    retries: 3
    start_period: 30s

x-sandbox-environment: &sandbox-environment # Reachable from the other containers, and through its port from this host only.
  SANDBOX_HOST: 0.0.0.0
  SANDBOX_PORT: '3001'
  SANDBOX_SDK_APP_ID: '1400000000'
  SANDBOX_ADMIN_ACCOUNTS: administrator
  SANDBOX_SECRET_KEY: *trying-secret-key
  SANDBOX_CALLBACK_TOKEN: *trying-token
  SANDBOX_STATE_FILE: /data/sandbox.json

# Creates the checkpoint signing key on first start. All instances share this key.
x-audit-key: &audit-key
  <<: *room-ledger
  entrypoint: [node, deploy/make-audit-key.mjs, /keys/audit-key.pem]
  network_mode: none

x-eventstoredb:
  &eventstoredb # EventStoreDB is called KurrentDB from version 25. Support for 26.0 ends in January 2028; 24.10 ended in October 2026.
  image: ${EVENTSTORE_IMAGE:-docker.kurrent.io/kurrent-lts/kurrentdb:26.0.4} # Kurrent License v1
  mem_limit: 4g
  pids_limit: 1024
  restart: unless-stopped
  security_opt: ['no-new-privileges:true']
  # The server flushes its data on shutdown. If that is interrupted, the next start takes longer to verify the files.
  stop_grace_period: 60s

x-eventstoredb-environment: &eventstoredb-environment # KurrentDB also accepts these variable names.
  EVENTSTORE_DB: /var/lib/kurrentdb
  EVENTSTORE_RUN_PROJECTIONS: All
  # The ledger starts the one system projection that it needs. The others would write four more links for each event.
  EVENTSTORE_START_STANDARD_PROJECTIONS: 'false'
  # Milliseconds per event. The default of 250 faults a healthy projection when the machine is briefly overloaded.
  EVENTSTORE_PROJECTION_EXECUTION_TIMEOUT: '5000'
  # Milliseconds. A server that has just started can need more than the default of 500.
  EVENTSTORE_PROJECTION_COMPILATION_TIMEOUT: '5000'
  # The value is hexadecimal. With the default of one thread per processor, all calls occasionally stall for up to a second.
  DOTNET_ThreadPool_ForceMinWorkerThreads: '40'
  EVENTSTORE_NODE_PORT: '2113'
  # Enables the stream browser in the server's web UI.
  EVENTSTORE_ENABLE_ATOM_PUB_OVER_HTTP: 'true'
  # Logs go to the console, where `docker compose logs` shows them.
  EVENTSTORE_DISABLE_LOG_FILE: 'true'
  EVENTSTORE_TELEMETRY_OPTOUT: 'true'
  KURRENTDB_TELEMETRY_OPTOUT: 'true'
  # The ledger does not use secondary indexes, and with them a file copy of a running server is not a valid backup.
  KURRENTDB__SECONDARY_INDEXING__ENABLED: 'false'

x-cluster-node: &cluster-node
  <<: *eventstoredb
  profiles: [cluster]
  depends_on:
    certificates: { condition: service_completed_successfully }
  healthcheck:
    test: [CMD, curl, --fail, --silent, --cacert, /trusted/ca.crt, 'https://localhost:2113/health/live']
    interval: 5s
    timeout: 5s
    retries: 12
    start_period: 60s

x-cluster-node-environment: &cluster-node-environment
  <<: *eventstoredb-environment
  EVENTSTORE_CERTIFICATE_FILE: /certificate/node.crt
  EVENTSTORE_CERTIFICATE_PRIVATE_KEY_FILE: /certificate/node.key
  EVENTSTORE_CLUSTER_SIZE: '3'
  EVENTSTORE_DISCOVER_VIA_DNS: 'false'
  EVENTSTORE_TRUSTED_ROOT_CERTIFICATES_PATH: /trusted/authorities
  # These two settings take effect only when the cluster starts for the first time.
  EVENTSTORE_DEFAULT_ADMIN_PASSWORD: ${EVENTSTORE_ADMIN_PASSWORD:-changeit}
  EVENTSTORE_DEFAULT_OPS_PASSWORD: ${EVENTSTORE_ADMIN_PASSWORD:-changeit}

x-cluster-service: &cluster-service
  <<: *service
  profiles: [cluster]
  depends_on:
    node1: { condition: service_healthy }
    node2: { condition: service_healthy }
    node3: { condition: service_healthy }
    cluster-sandbox: { condition: service_healthy }
    cluster-audit-key: { condition: service_completed_successfully }
  environment:
    <<: *service-environment
    EVENT_STORE_URL: esdb://admin:${EVENTSTORE_ADMIN_PASSWORD:-changeit}@node1:2113,node2:2113,node3:2113?tls=true&tlsCAFile=/trusted/ca.crt
    LIVE_BASE_URL: http://cluster-sandbox:3001
    # The instances are reachable only on this network, so a request from a private IP address comes from the proxy.
    TRUSTED_PROXIES: 10.0.0.0/8,172.16.0.0/12,192.168.0.0/16
    PROXY_HOLDS_CALLBACKS: 'true'
    # The two instances share the vendor's limit of 200 calls per second.
    LIVE_RATE_LIMIT: '100'

services:
  # Builds the image for both setups, and exits. If several services built the same tag, their concurrent builds could fail.
  image:
    <<: *room-ledger
    build: .
    pull_policy: build
    depends_on: {}
    entrypoint: [node, --version]
    network_mode: none

  # ── docker compose up ──────────────────────────────────────────────────────────────────────────────────────────────
  service:
    <<: *service
    depends_on:
      eventstoredb: { condition: service_healthy }
      sandbox: { condition: service_healthy }
      audit-key: { condition: service_completed_successfully }
    environment:
      <<: *service-environment
      EVENT_STORE_URL: esdb://eventstoredb:2113?tls=false
      LIVE_BASE_URL: http://sandbox:3001
      # With this public key, the service creates the demo rooms in an empty ledger, unless you have your own keys file.
      DEMO_API_KEY: trying-only-never-in-production
      ROOM_LEDGER_API_KEYS: '${ROOM_LEDGER_API_KEYS:-}'
    healthcheck:
      <<: *service-healthcheck
      # `up --wait` returns when the API responds, and the demo rooms are in place.
      test:
        - CMD
        - node
        - -e
        - |
          const hasDemo = !fs.existsSync(path.join(os.tmpdir(), 'room-ledger-demo-pending'))
          fetch('http://127.0.0.1:3000/health/ready').then(({ ok }) => process.exit(ok && hasDemo ? 0 : 1), () => process.exit(1))
      start_period: 180s
    ports: ['127.0.0.1:${SERVICE_PORT:-3000}:3000']
    volumes: ['service-data:/data', 'audit-key:/keys:ro']

  sandbox:
    <<: *sandbox
    environment:
      <<: *sandbox-environment
      SANDBOX_CALLBACK_URL: http://service:3000/callbacks/live
    ports: ['127.0.0.1:${SANDBOX_PORT:-3001}:3001']
    volumes: ['sandbox-data:/data']

  audit-key:
    <<: *audit-key
    volumes: ['audit-key:/keys']

  eventstoredb:
    <<: *eventstoredb
    environment:
      <<: *eventstoredb-environment
      EVENTSTORE_CLUSTER_SIZE: '1'
      # There is no TLS and no password, so the server must be reachable only from this network and loopback.
      EVENTSTORE_INSECURE: 'true'
    ports: ['127.0.0.1:${EVENTSTORE_PORT:-2113}:2113']
    volumes: ['eventstoredb-data:/var/lib/kurrentdb']
    healthcheck:
      test: [CMD, curl, --fail, --silent, 'http://localhost:2113/health/live']
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 60s

  # ── docker compose --profile cluster up proxy ──────────────────────────────────────────────────────────────────────
  # Services without a profile always start. If you omit `proxy` from the command, the services above start as well. They have
  # their own names, ports, volumes, and sandbox, so running both setups only costs memory.
  proxy:
    profiles: [cluster]
    image: caddy:2.11.2-alpine # Apache-2.0
    mem_limit: 512m
    pids_limit: 256
    restart: unless-stopped
    user: '1000:1000'
    read_only: true
    tmpfs: [/tmp, /config, /data]
    cap_drop: [ALL]
    # The image sets this capability on its binary, which cannot start without it.
    cap_add: [NET_BIND_SERVICE]
    security_opt: ['no-new-privileges:true']
    stop_grace_period: 15s
    depends_on: { service-a: { condition: service_healthy }, service-b: { condition: service_healthy } }
    ports: ['127.0.0.1:${CLUSTER_PORT:-8080}:8080']
    # With several threads, Caddy can cancel a queued callback. See deploy/systemd/caddy.conf.
    environment: { GOMAXPROCS: '1' }
    configs: [{ source: proxy, target: /etc/caddy/Caddyfile }]
    healthcheck:
      test: [CMD, wget, --quiet, --output-document=/dev/null, 'http://127.0.0.1:8080/health/live']
      interval: 5s
      timeout: 5s
      retries: 3
      start_period: 30s

  service-a:
    <<: *cluster-service
    volumes: ['service-a-data:/data', 'cluster-audit-key:/keys:ro', 'trusted:/trusted:ro']

  service-b:
    <<: *cluster-service
    volumes: ['service-b-data:/data', 'cluster-audit-key:/keys:ro', 'trusted:/trusted:ro']

  cluster-sandbox:
    <<: *sandbox
    profiles: [cluster]
    environment:
      <<: *sandbox-environment
      # Callbacks go through the proxy, as the vendor's would. Any instance can handle any callback.
      SANDBOX_CALLBACK_URL: http://proxy:8080/callbacks/live
    ports: ['127.0.0.1:${CLUSTER_SANDBOX_PORT:-8081}:3001']
    volumes: ['cluster-sandbox-data:/data']

  cluster-audit-key:
    <<: *audit-key
    profiles: [cluster]
    volumes: ['cluster-audit-key:/keys']

  # Creates the certificate authority and any missing node certificates, and renews them on request. See deploy/cluster/README.md.
  certificates:
    profiles: [cluster]
    image: eventstore/es-gencert-cli:1.0.2 # BSD-3-Clause
    mem_limit: 256m
    pids_limit: 64
    # New volumes belong to root, so the script gives the files to the user that the nodes run as.
    user: '0:0'
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN]
    security_opt: ['no-new-privileges:true']
    network_mode: none
    entrypoint: [bash, /make-certificates.sh]
    command: [make]
    environment: { NODES: node1 node2 node3, NODE_OWNER: '1001:1001' }
    configs: [{ source: make-certificates, target: /make-certificates.sh }]
    volumes:
      - certificate-authority:/authority
      - trusted:/trusted
      - node1-certificate:/nodes/node1
      - node2-certificate:/nodes/node2
      - node3-certificate:/nodes/node3

  node1:
    <<: *cluster-node
    environment:
      <<: *cluster-node-environment
      EVENTSTORE_NODE_HOST_ADVERTISE_AS: node1
      EVENTSTORE_REPLICATION_HOST_ADVERTISE_AS: node1
      EVENTSTORE_GOSSIP_SEED: node2:2113,node3:2113
    volumes: ['node1-data:/var/lib/kurrentdb', 'node1-certificate:/certificate:ro', 'trusted:/trusted:ro']

  node2:
    <<: *cluster-node
    environment:
      <<: *cluster-node-environment
      EVENTSTORE_NODE_HOST_ADVERTISE_AS: node2
      EVENTSTORE_REPLICATION_HOST_ADVERTISE_AS: node2
      EVENTSTORE_GOSSIP_SEED: node1:2113,node3:2113
    volumes: ['node2-data:/var/lib/kurrentdb', 'node2-certificate:/certificate:ro', 'trusted:/trusted:ro']

  node3:
    <<: *cluster-node
    environment:
      <<: *cluster-node-environment
      EVENTSTORE_NODE_HOST_ADVERTISE_AS: node3
      EVENTSTORE_REPLICATION_HOST_ADVERTISE_AS: node3
      EVENTSTORE_GOSSIP_SEED: node1:2113,node2:2113
    volumes: ['node3-data:/var/lib/kurrentdb', 'node3-certificate:/certificate:ro', 'trusted:/trusted:ro']

configs:
  proxy: { file: deploy/cluster/Caddyfile }
  make-certificates: { file: deploy/cluster/make-certificates.sh }

secrets:
  # The hashes of the API key secrets. The secret of the key in this repository is public.
  api-keys: { file: '${ROOM_LEDGER_API_KEYS:-deploy/demo/api-keys.json}' }

volumes:
  # Back up the ledger and its signing key. A service's volume holds its inbox, so let the inbox drain before you remove it.
  eventstoredb-data:
  audit-key:
  service-data:
  sandbox-data:
  # A backup of the cluster's ledger does not include the certificate authority.
  node1-data:
  node2-data:
  node3-data:
  cluster-audit-key:
  certificate-authority:
  trusted:
  node1-certificate:
  node2-certificate:
  node3-certificate:
  service-a-data:
  service-b-data:
  cluster-sandbox-data:
