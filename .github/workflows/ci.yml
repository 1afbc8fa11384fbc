name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    # .ci/run installs the programs that the tests need, which requires Debian and root. The image has no micromamba, so the tests
    # that need Caddy, DuckDB, Helm, or MinIO are reported as not run.
    container:
      image: node:24-bookworm
      # The tests kill processes, and their orphans must be reaped.
      options: --init
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      # The workspace belongs to the runner's user, and Git rejects a repository that another user owns.
      - run: chown -R root .
      - run: .ci/run
