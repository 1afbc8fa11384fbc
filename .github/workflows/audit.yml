name: Audit

on:
  push:
    branches: [main]
  pull_request:
    paths: [package.json, package-lock.json]
  # Advisories also appear while nothing changes. In a public repository, GitHub disables the schedule after 60 days without activity,
  # until someone enables the workflow again.
  schedule:
    - cron: '17 5 * * 1'

permissions:
  contents: read

jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-node@v5
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm audit --omit=dev --audit-level=moderate
      # Development dependencies include the libraries that are bundled into the console.
      - run: npm audit --audit-level=high
