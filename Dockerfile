# One image for the service, the sandbox, and the CLI. It uses the same major version of Node as package.json.
FROM node:26.15.1-bookworm-slim AS manifest
WORKDIR /app
COPY package.json package-lock.json .npmrc ./

# No dependency needs an install script.
FROM manifest AS build
RUN npm ci --ignore-scripts
COPY nest-cli.json tsconfig.json ./
COPY scripts/build scripts/build
COPY libs libs
COPY apps apps
RUN node scripts/build/main.ts

FROM manifest AS dependencies
RUN npm ci --omit=dev --ignore-scripts

FROM node:26.15.1-bookworm-slim
ENV NODE_ENV=production HOST=0.0.0.0 PORT=3000 DATA_DIR=/data EVENT_STORE_URL=sqlite:/data/room-ledger.db
WORKDIR /app
# A new volume inherits the owner of its mount point. The service writes only here, to /keys, and to /checkpoints.
RUN install -d -o node -g node /data /keys /checkpoints
COPY --from=dependencies /app/node_modules node_modules
COPY --from=build /app/dist dist
COPY deploy/make-audit-key.mjs deploy/
COPY docs docs
COPY package.json LICENSE README.md CHANGELOG.md ./
# COPY keeps the modes of the checkout, whose umask may hide the files from the service's user.
RUN chmod -R a+rX dist docs deploy package.json LICENSE README.md CHANGELOG.md \
  && chmod a+x dist/apps/cli/src/main.js && ln -s /app/dist/apps/cli/src/main.js /usr/local/bin/room-ledger
# This is the image's `node` user. The ID is numeric so that Kubernetes can verify that it is not root.
USER 1000:1000
EXPOSE 3000
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s --retries=3 \
  CMD ["node", "-e", "fetch(`http://127.0.0.1:${process.env.PORT}/health/live`).then(({ ok }) => process.exit(ok ? 0 : 1), () => process.exit(1))"]
# The exec form lets signals reach the service. It exits within 10 s of SIGTERM, and reloads its API keys on SIGHUP.
ENTRYPOINT ["node", "dist/apps/cli/src/main.js"]
CMD ["serve"]
