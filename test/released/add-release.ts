import { type ChildProcess, execFileSync, spawn } from 'node:child_process'
import { once } from 'node:events'
import { cpSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { startIssuer } from '../../libs/platform/test/support/issuer.js'
import { eventually } from '../support/runner/eventually.js'
import { startPostgres } from '../support/servers/postgres.js'
import { runReleaseScenario } from './scenario.js'
import { eraseAccountAndAddExpiredRoom, placeLegalHolds, resumeRetention, sendBacklog } from './erased-data.js'
import { addCoverageAndAccessRecords, renameAsSignedInPerson } from './people-and-coverage.js'
import { describeModuleExports, listExportedNames } from './module-exports.js'
import { parseMetrics } from './parse-metrics.js'
import { buildReleaseSettings } from './release-settings.js'

/**
 * Adds a release's archive: its public interface for `last-release.test.ts`, and a data directory for `released.test.ts`.
 *
 *   npm run add-release -- CHECKOUT
 *
 * CHECKOUT is a checkout of the release in which `npm ci` and `npm run build` have run. It defaults to `.`. PostgreSQL must be
 * installed. Afterward, set `lastRelease` in `releases.ts`. Of the entries in `intended-differences.ts`, move those that older data
 * still needs to `corrections` in `released.test.ts`, and delete those about the interface.
 */
const checkout = resolve(process.argv[2] ?? '.')
const main = join(checkout, 'dist/apps/cli/src/main.js')
const node = process.execPath
const commit = execFileSync('git', ['-C', checkout, 'rev-parse', '--short=7', 'HEAD'], { encoding: 'utf8' }).trim()
const workingDirectory = mkdtempSync(join(tmpdir(), 'room-ledger-release-'))

const readSettingNames = (): string[] => {
  const page = readFileSync(join(checkout, 'docs/reference/settings.md'), 'utf8')
  const cells = page.split('\n').flatMap((line) => /^\| (`[^|]*)\|/.exec(line)?.[1] ?? [])
  const names = [...cells.join().matchAll(/`([A-Z_]+)`/g), ...page.matchAll(/`(SANDBOX_[A-Z_]+)`/g)]
  return [...new Set(names.map(([, name]) => name!))].toSorted()
}

/** Reads the arguments and options of a command and its subcommands from `--help`, keyed by command name. */
const readCommands = (path: readonly string[] = []): Record<string, { arguments: string; options: string[] }> => {
  const help = execFileSync(node, [main, ...path, '--help'], { encoding: 'utf8', env: { ...process.env, COLUMNS: '200' } })
  // The commands follow the options, under one heading or several.
  const [, names = ''] = help.split('\nOptions:\n')
  const commands = [...names.matchAll(/^ {2}([a-z][\w-]*)/gm)].map(([, name]) => name!).filter((name) => name !== 'help')
  const options = [...help.matchAll(/^ {2}(-\S.*?)(?: {2}|$)/gm)].map(([, flags]) => flags!).filter((flags) => !flags.startsWith('-h,'))
  const definition = { arguments: /^Usage: .*?((?: [<[](?!options|command)\S+)*)$/m.exec(help)?.[1]?.trim() ?? '', options }
  return Object.assign({ [path.join(' ')]: definition }, ...commands.map((name) => readCommands([...path, name])))
}

const issuer = await startIssuer()

// Some releases store the ledger separately from their other files.
const env = {
  PATH: process.env['PATH'],
  PORT: '0',
  DATA_DIR: 'kept',
  CONFIRMATION_TIMEOUT_MS: '1500',
  AUDIT_CHECKPOINT_INTERVAL_MS: '500',
  DELIVERY_ALLOW: '127.0.0.1',
  RETENTION_DAYS: '30',
  OIDC_ISSUER: issuer.url,
  OIDC_AUDIENCE: 'room-ledger',
}
let program: ChildProcess | undefined

/** Runs `serve`, and returns its output once that matches `readyPattern`. */
const serve = async (readyPattern: RegExp, flags: readonly string[] = [], settings: object = {}): Promise<string> => {
  program = spawn(node, ['--disable-warning=ExperimentalWarning', main, 'serve', ...flags], {
    cwd: workingDirectory,
    env: { ...env, ...settings },
    stdio: ['ignore', 'pipe', 'inherit'],
  })
  let output = ''
  program.stdout!.on('data', (chunk) => (output += String(chunk)))
  return eventually(
    () => output,
    (text) => readyPattern.test(text),
  )
}

/** Starts the release in sandbox mode and reads its URLs and API key from the banner. */
const startRelease = async (): Promise<{ url: string; sandbox: string; key: string }> => {
  const output = await serve(/\/v1\/events\/stream\n/)
  const readBannerValue = (label: string): string => new RegExp(`  ${label} +(\\S+)`).exec(output)?.[1] ?? ''
  return { url: readBannerValue('Service'), sandbox: readBannerValue('Sandbox'), key: readBannerValue('API key') }
}

const stopRelease = async (): Promise<void> => {
  program!.kill('SIGTERM')
  await once(program!, 'exit')
  // The sandbox writes its state after the service has exited.
  await sleep(500)
}

const runCommand = (args: readonly string[], settings: object = {}): void => {
  execFileSync(node, [main, ...args], { cwd: workingDirectory, env: { ...env, ...settings } })
}

/**
 * Loses the ledger and restores a fresh backup, which leaves a restore record and pauses retention. A second backup leaves its time in the
 * data directory. Only that directory goes into the fixture.
 */
const backUpAndRestore = (): void => {
  runCommand(['backup', 'backup'])
  for (const file of globSync(join(workingDirectory, env.DATA_DIR, 'room-ledger.db*'))) {
    rmSync(file)
  }
  runCommand(['restore', 'backup', '--reason', 'Restore drill'])
  runCommand(['backup', 'second-backup'])
  for (const name of readdirSync(workingDirectory).filter((entry) => entry !== env.DATA_DIR)) {
    rmSync(join(workingDirectory, name), { recursive: true })
  }
}

/** Runs `sync` on an empty database, and returns the SQL that recreates its tables. */
const dumpWarehouse = async (url: string): Promise<string> => {
  const postgres = await startPostgres()
  try {
    runCommand(['sync', '--service', url, '--key-file', join(env.DATA_DIR, 'sandbox-api-key'), '--to', 'postgres://'], postgres.env)
    const dump = execFileSync('pg_dump', ['--no-owner'], { env: { ...env, ...postgres.env }, encoding: 'utf8', maxBuffer: 2 ** 28 })
    // Older versions of psql do not know these commands.
    return dump.replaceAll(/^\\(un)?restrict .*$/gm, '')
  } finally {
    await postgres.close()
  }
}

const readToken = (): string =>
  (JSON.parse(readFileSync(join(workingDirectory, 'kept/sandbox.json'), 'utf8')) as { callbacks: { token: string } }).callbacks.token

/** The backlog goes into a copy of the data directory, because draining it would change the recorded responses. */
const addCopyWithBacklog = async (): Promise<void> => {
  cpSync(join(workingDirectory, env.DATA_DIR), join(workingDirectory, 'backlog'), { recursive: true })
  // With `--inbox-only`, the release never calls the vendor.
  const settings = { ...buildReleaseSettings('backlog', 'http://127.0.0.1:1'), LIVE_RECORD_ON_AIR: 'true', LOG_LEVEL: 'info' }
  const urlPattern = /http:\/\/127\.0\.0\.1:\d{4,5}/
  const [url] = urlPattern.exec(await serve(urlPattern, ['--inbox-only'], settings))!
  await sendBacklog(url, settings.LIVE_CALLBACK_TOKEN)
  await stopRelease()
  rmSync(join(workingDirectory, 'backlog/derived'), { recursive: true })
}

try {
  await eraseAccountAndAddExpiredRoom(await startRelease())
  await stopRelease()
  backUpAndRestore()

  const { url, sandbox, key } = await startRelease()
  await resumeRetention({ url, key })
  const fetchText = async (path: string) => (await fetch(url + path)).text()
  const openApi = JSON.parse(await fetchText('/openapi.json')) as { paths: Record<string, object> }
  await placeLegalHolds({ url, key })
  await addCoverageAndAccessRecords({ url, key })
  await renameAsSignedInPerson(url, issuer)
  const scenarioFiles = await runReleaseScenario({ url, sandbox, key, readToken, paths: openApi.paths })
  const metrics = parseMetrics(await fetchText('/metrics'))
  const evidence = await fetch(`${url}/v1/audit/evidence?roomId=show`, { headers: { Authorization: `Bearer ${key}` } })
  writeFileSync(join(workingDirectory, 'evidence.zip'), await evidence.bytes())
  writeFileSync(join(workingDirectory, 'warehouse.sql'), await dumpWarehouse(url))
  await stopRelease()
  await addCopyWithBacklog()

  const schemas: unknown = JSON.parse(readFileSync(join(checkout, 'libs/feed/src/event-schemas.json'), 'utf8'))
  const moduleExports = describeModuleExports(
    await import(join(checkout, 'libs/client/src/index.ts')),
    await import(join(checkout, 'libs/live-engine/src/sdk/index.ts')),
  )
  const publicInterface = { settings: readSettingNames(), commands: readCommands(), metrics, schemas, moduleExports }
  const files = { ...scenarioFiles, 'openapi.json': JSON.stringify(openApi), 'offered.json': JSON.stringify(publicInterface) }
  for (const [name, content] of Object.entries(files)) {
    writeFileSync(join(workingDirectory, name), content)
  }
  writeFileSync(join(import.meta.dirname, 'exported-names.json'), `${JSON.stringify(listExportedNames(checkout).toSorted(), null, 2)}\n`)
  execFileSync('tar', ['-czf', join(import.meta.dirname, `${commit}.tgz`), '-C', workingDirectory, '.'])
} finally {
  program?.kill()
  await issuer.close()
  rmSync(workingDirectory, { recursive: true, force: true })
}
