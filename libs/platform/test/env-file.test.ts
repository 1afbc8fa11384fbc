import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { getStartupExitCode, listEnvWarnings, readSettings, SettingsError, withEnvFile } from '../src/settings/index.js'

const directory = mkdtempSync(join(tmpdir(), 'room-ledger-env-'))
afterAll(() => rmSync(directory, { recursive: true }))
const writeEnv = (...parts: readonly (string | Buffer)[]): string => {
  const file = join(directory, '.env')
  writeFileSync(file, Buffer.concat(parts.map((part) => Buffer.from(part))))
  return file
}
const toUtf16 = (text: string): Buffer => Buffer.from(text, 'utf16le')

it.each([
  'data_dir=ledger',
  'set DATA_DIR=ledger',
  '@SET "Data_Dir=ledger"',
  '$env:DATA_DIR = "ledger"',
  'declare -x DATA_DIR="ledger"',
  'Environment=DATA_DIR=ledger',
  'ENV DATA_DIR ledger',
  '  - DATA_DIR=ledger',
  '"DATA_DIR=ledger"',
  'data_dir: ledger',
  'DATA_DIR＝ledger',
  '\uFEFFDATA_DIR=ledger',
  'LOG_LEVEL=warnDATA_DIR=ledger',
  'OTHER="open\nDATA_DIR=ledger\nMORE="x"',
  Buffer.from('DATA_DIR=données', 'latin1'),
  toUtf16('DATA_DIR=ledger\r\n'),
  toUtf16('\uFEFFDATA_DIR=ledger\r\n'),
])('rejects the .env line %s with its number', (line) => {
  expect(() => withEnvFile({}, writeEnv('PORT=1\r\n', line))).toThrow(/DATA_DIR .*line 2 of/)
})

it.each([
  ['port=5432', { PORT: '1' }],
  ['set PORT=5432', { PORT: '1' }],
  ['PORT=1\nport: 5432', {}],
  ['live_rate_limit=5432', { LIVE_RATE_LIMIT: '1' }],
  ['event_store_url=5432', { EVENT_STORE_URL_FILE: 'url.txt' }],
  [toUtf16('PORT=5432'), { PORT: '1' }],
])('only warns about the .env line %s if the setting itself is given', (line, env) => {
  const file = writeEnv('# A file that another program reads too.\n', line)

  const { problems } = readSettings(withEnvFile(env, file))

  expect(problems.filter(({ variable }) => variable !== variable.toUpperCase())).toEqual([])
  expect(listEnvWarnings(env, file)).toEqual([expect.stringContaining('is ignored')])
})

it('rejects a lower-case line if the setting is empty in the environment', () => {
  expect(() => withEnvFile({ PORT: '' }, writeEnv('port=5432'))).toThrow(/PORT on line 1/)
})

it('rejects UTF-8 that was appended to a UTF-16 file', () => {
  expect(() => withEnvFile({}, writeEnv(toUtf16('\uFEFFPORT=1\r\n'), 'DATA_DIR=ledger\n'))).toThrow(/DATA_DIR on line 2 .* encoding/)
})

it("accepts comments and other programs' variables without a warning", () => {
  const file = writeEnv('# set DATA_DIR=old\nno_proxy=a\nSANDBOX_PORT=0\nGRAFANA_PASSWORD=a#b\nDATA_DIR="a#b"\nPORT=1 # web\n')

  expect(withEnvFile({}, file)).toMatchObject({ DATA_DIR: 'a#b', no_proxy: 'a' })
  expect(listEnvWarnings({ HOME: '/', GOPROXY: 'a', FTP_PROXY: 'a', XDG_DATA_DIRS: 'a' }, file)).toEqual([])
})

it.each([
  ['RETENTION_DAY=hush', 'Did you mean RETENTION_DAYS?'],
  ['dataDir=hush', 'Did you mean DATA_DIR?'],
  ['DATA_DIRECTORY=hush', 'Did you mean DATA_DIR?'],
  ['PROT=hush', 'Did you mean PORT?'],
  ['LIVE_SECRET_KEY=hush#hush', 'cut short by the # on line 1'],
  ['DATA_DIR=hush\nDATA_DIR=', 'sets it again'],
])('warns about %j without repeating the value', (content, warning) => {
  const warnings = listEnvWarnings({}, writeEnv(content))

  expect(warnings).toEqual([expect.stringContaining(warning)])
  expect(warnings[0]).not.toContain('hush')
})

it('reads booleans in any letter case', () => {
  expect(readSettings({ REQUIRE_REASON: 'True' }).settings.requireReason).toBe(true)
})

it.each(['', '+discover'])('accepts a kurrentdb%s connection string', (suffix) => {
  const { eventStore } = readSettings({ EVENT_STORE_URL: `kurrentdb${suffix}://db:2113` }).settings

  expect(eventStore).toMatchObject({ connectionString: `esdb${suffix}://db:2113` })
})

it('names every missing setting of an S3 sink', () => {
  const variables = readSettings({ AUDIT_CHECKPOINT_SINK: 's3://bucket/a' }).problems.map(({ variable }) => variable)

  expect(variables.filter((name) => name.startsWith('AUDIT_'))).toEqual([
    'AUDIT_S3_ACCESS_KEY_ID',
    'AUDIT_S3_SECRET_ACCESS_KEY',
    'AUDIT_S3_ENDPOINT',
  ])
})

it.each([
  [['ENOSPC'], 1],
  [['EADDRNOTAVAIL'], 1],
  [['EACCES'], 78],
  [['ENOSPC', 'EACCES'], 78],
])('exits after the startup faults %j with code %i', (codes, exitCode) => {
  const problems = codes.map((code) => ({ variable: 'DATA_DIR', message: `is not usable (${code})` }))

  expect(getStartupExitCode(new SettingsError(problems))).toBe(exitCode)
})
