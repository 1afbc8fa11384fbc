name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  readme:
    # Runs the README's commands as an ordinary user.
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: umask 002 && npm ci && npm test
      - run: umask 002 && .ci/try-demo

  windows:
    # Runs the demo, an erasure, and an export. The tests need symbolic links and Unix file modes.
    runs-on: windows-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: .ci/try-demo
        shell: bash

  test:
    strategy:
      fail-fast: false
      matrix:
        part: [check, unit, service, eventstoredb, 'service:eventstoredb', programs, manual, browser, robustness, chaos, load]
    runs-on: ubuntu-latest
    timeout-minutes: 30
    # The scripts in .ci install the programs that the tests need, which requires Debian and root.
    container:
      image: node:26-bookworm
      # The tests kill processes, and their orphans must be reaped.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # The upgrade test builds the last release.
          fetch-depth: 0
      # The workspace belongs to the runner's user, and Git rejects a repository that another user owns.
      - run: chown -R root .
      # Caddy, Helm, MinIO, and Node 20 come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/install-compose && .ci/install-programs
      - name: Build the last release
        if: matrix.part == 'chaos'
        run: |
          git worktree add --detach /opt/last-release eb771ecb # 0.15.0
          (cd /opt/last-release && npm ci)
          echo TEST_LAST_RELEASE=/opt/last-release >> "$GITHUB_ENV"
      - run: npm ci
      - run: npm run test:all -- ${{ matrix.part }}
        env:
          # With a fixed seed, a rare random case cannot block unrelated work.
          TEST_SEED: '1'
          TEST_VERIFIER_NODE: node20

  eventstoredb:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    services:
      eventstoredb:
        # Keep this equal to the image in docker-compose.yml, which also explains the settings.
        image: docker.kurrent.io/kurrent-lts/kurrentdb:26.0.4
        ports: ['127.0.0.1:2113:2113']
        env:
          KURRENTDB_INSECURE: 'true'
          KURRENTDB_RUN_PROJECTIONS: All
          KURRENTDB_PROJECTION_COMPILATION_TIMEOUT: '5000'
          KURRENTDB_PROJECTION_EXECUTION_TIMEOUT: '5000'
          KURRENTDB_TELEMETRY_OPTOUT: 'true'
          DOTNET_ThreadPool_ForceMinWorkerThreads: '40'
        options: >-
          --health-cmd "curl --fail --silent http://localhost:2113/health/live"
          --health-interval 5s --health-timeout 5s --health-retries 24
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npm run test:eventstoredb
        env:
          TEST_EVENTSTORE_URL: esdb://127.0.0.1:2113?tls=false

  containers:
    # Builds the image, and runs the Compose files with the official images.
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
      - run: npm ci
      - run: npx vitest run --config test/containers/vitest.config.ts
