# The part of docker-compose.production.yml that mounts the checkpoint sink and checks the mount. You do not need to change it.
services:
  sink:
    environment:
      - AUDIT_CHECKPOINT_SINK=${AUDIT_CHECKPOINT_SINK:-${CHECKPOINT_DIR:-/checkpoints}}
      # Tells the production checklist whether the sink is only the volume `checkpoints`.
      - CONTAINER_SINK_SOURCE=${CHECKPOINT_DIR:-${CONTAINER_SINK_VOLUME:-checkpoints}}
    volumes:
      # Compose cannot tell a directory from a URL, so a sink needs a second line in .env: CHECKPOINT_DIR for a directory, which has the
      # same path in the container, or CONTAINER_SINK_VOLUME=checkpoints for a URL. Without that line, or with CONTAINER_SINK, the
      # checkpoints could go elsewhere. The advice then becomes the name of an undefined volume, so Compose prints it and changes nothing.
      - "${CONTAINER_SINK:+(in .env, replace CONTAINER_SINK as docs/reference/checkpoint-sink.md describes) }\
        ${CHECKPOINT_DIR:-${CONTAINER_SINK_VOLUME:-\
        ${AUDIT_CHECKPOINT_SINK:+(in .env, add CHECKPOINT_DIR=PATH if the sink is a directory, or CONTAINER_SINK_VOLUME=checkpoints if it is a URL) }\
        checkpoints}}:${CHECKPOINT_DIR:-/checkpoints}"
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
