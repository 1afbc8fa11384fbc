// Copies the version in package.json to the files that cannot read it from there. `npm version` runs this.
import { readFileSync, writeFileSync } from 'node:fs'

const { version } = JSON.parse(readFileSync('package.json', 'utf8'))

const files = [
  'deploy/helm/room-ledger/Chart.yaml',
  'docker-compose.production.yml',
  'docker-compose.yml',
  'docs/asyncapi.yaml',
  'docs/how-to/build-a-dashboard.md',
  'docs/how-to/receive-callbacks-in-your-own-service.md',
  'docs/how-to/run-on-kubernetes.md',
  'docs/reference/command-line.md',
  'libs/client/package.json',
]

/** Matches the version in an image tag, in the name of a package file, or in a field of a manifest. */
const versionPattern =
  /(?<=room-ledger:|room-ledger-(?:client-)?|^ {0,2}(?:version|appVersion): |"version": ")\d+\.\d+\.\d+(?:-\w+\.\d+)?/gm

for (const file of files) {
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll(versionPattern, version))
}
