# The part of docker-compose.production.yml that selects the checkpoint sink, for the .env of every release. You do not need to change it.
# It must stay in the same directory, because Compose resolves a relative sink from this file.
services:
  sink:
    environment:
      - AUDIT_CHECKPOINT_SINK=${CONTAINER_SINK:-${AUDIT_CHECKPOINT_SINK:-${CHECKPOINT_DIR:-/checkpoints}}}
      # Replaces the line above in case 4 below. In the other cases, it defines a variable that nothing reads.
      - "${CHECKPOINT_DIR:+_}${CONTAINER_SINK_VOLUME:+_}${AUDIT_S3_ACCESS_KEY_ID:+_}${CONTAINER_SINK:+_}\
        ${AUDIT_CHECKPOINT_SINK:+AUDIT}_CHECKPOINT_SINK=/checkpoints"
      # Tells the production checklist whether the sink is only the volume `checkpoints`.
      - CONTAINER_SINK_SOURCE=${CHECKPOINT_DIR:-${CONTAINER_SINK_VOLUME:-${AUDIT_CHECKPOINT_SINK:-checkpoints}}}
    volumes:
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
