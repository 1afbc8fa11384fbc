import { execFile } from 'node:child_process'
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, expect, it } from 'vitest'
import { composeCommand, composeEnv, withCompose } from './support/compose.js'
import { root } from './support/compose-model.js'

const directory = mkdtempSync(join(tmpdir(), 'room-ledger-compose-'))
afterAll(() => rmSync(directory, { recursive: true }))
for (const path of ['docker-compose.production.yml', 'docker-compose.sink.yml', 'deploy/monitoring']) {
  cpSync(join(root, path), join(directory, path), { recursive: true })
}
cpSync(join(root, 'test/deploy/support/production-0.5.0.yml'), join(directory, 'released.yml'))

/** Returns the service as Compose resolves it, or Compose's advice if it stops. */
const resolveService = async (file: string) => {
  const [program, ...subcommand] = composeCommand!.split(' ')
  const options = { cwd: directory, env: composeEnv }
  try {
    const { stdout } = await promisify(execFile)(program!, [...subcommand, '-f', file, 'config', '--format', 'json'], options)
    const { environment, volumes, healthcheck } = JSON.parse(stdout).services.service
    delete environment.CONTAINER_SINK_SOURCE
    return { environment, healthcheck, volumes: Object.fromEntries(volumes.map((volume) => [volume.target, volume])) }
  } catch (error) {
    return /add the line .* to \.env/.exec(error.stderr)?.[0] ?? Promise.reject(error)
  }
}

const sinks = ['', '/mnt/checkpoints', './copies', 'checkpoints', 'https://user:password@sink.example.org/ledger', 's3://bucket/ledger']
const otherLines = [
  'CHECKPOINT_DIR=/mnt/checkpoints',
  'CONTAINER_SINK=/checkpoints/ledger',
  'CONTAINER_SINK_VOLUME=checkpoints',
  'AUDIT_S3_ACCESS_KEY_ID=AKID1',
]
const subsets = otherLines.reduce<string[][]>((sets, line) => sets.flatMap((set) => [set, [...set, line]]), [[]])
const envFiles = [
  ...sinks.flatMap((sink) => subsets.map((lines) => (sink ? [`AUDIT_CHECKPOINT_SINK=${sink}`, ...lines] : lines))),
  ['CONTAINER_SINK_VOLUME=./shared'],
  ['AUDIT_CHECKPOINT_SINK=', 'CONTAINER_SECRETS_DIR=/srv/secrets'],
]

withCompose(() => {
  it.each(envFiles.map((lines) => [lines.join(' ')]))('resolves the sink as release 0.5.0 did with: %s', async (lines) => {
    writeFileSync(join(directory, '.env'), `LIVE_BASE_URL=https://vendor.example.org\n${lines.replaceAll(' ', '\n')}\n`)

    const [current, released] = await Promise.all(['docker-compose.production.yml', 'released.yml'].map(resolveService))

    expect(current).toEqual(released)
  })
})

it('keeps the variables of earlier releases out of the file that users read', () => {
  expect(readFileSync(join(root, 'docker-compose.production.yml'), 'utf8')).not.toMatch(/CONTAINER_SINK|CHECKPOINT_DIR/)
})
