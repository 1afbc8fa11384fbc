import { execFileSync } from 'node:child_process'
import { mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { listOverriddenSettings, readSettings, StartupSettings } from '#platform/settings'

let directory: string
let envFile: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-startup-settings-'))
  envFile = join(directory, '.env')
})
afterEach(() => rmSync(directory, { recursive: true }))

/** A new inode makes the change visible even within one tick of the file system's clock. */
const replaceFile = (path: string, content: string | Buffer | undefined) => {
  if (content === undefined) {
    rmSync(path, { force: true })
    return
  }
  writeFileSync(`${path}.new`, content)
  renameSync(`${path}.new`, path)
}
const listChanges = (settings: StartupSettings) => settings.compare().problem?.split(' changed after')[0].split(', ') ?? []
const listChangesAfterEdit = (before, after, env = {}) => {
  replaceFile(envFile, before)
  const settings = new StartupSettings(env, envFile)
  expect(listChanges(settings)).toEqual([])
  replaceFile(envFile, after)
  return listChanges(settings)
}

describe('the settings of a running service', () => {
  it.each([
    ['a line is added', 'PORT=1', 'PORT=1\nLOG_LEVEL=debug', {}, ['LOG_LEVEL']],
    ['a line is changed', 'PORT=1\nHOST=a', 'PORT=2\nHOST=a', {}, ['PORT']],
    ['lines are removed and emptied', 'PORT=1\nHOST=a', 'HOST=', {}, ['HOST', 'PORT']],
    ['the file is created', undefined, 'DATA_DIR=other', {}, ['DATA_DIR']],
    ['the file is deleted', 'DATA_DIR=other', undefined, {}, ['DATA_DIR']],
    ['a supervisor has copied the changed lines', 'PORT=1\nHOST=a', 'PORT=2', { PORT: '1', HOST: 'a' }, ['HOST', 'PORT']],
    ['the port of the built-in sandbox changes', '', 'SANDBOX_PORT=1', {}, ['SANDBOX_PORT']],
    ['a lower-case proxy variable is added', '', 'https_proxy=proxy:1', {}, ['https_proxy']],
  ])('need a restart if %s', (_, before, after, env, names) => {
    expect(listChangesAfterEdit(before, after, env)).toEqual(names)
  })

  it.each([
    ['only comments, order, and quotes change', 'PORT=1\nHOST=a', '# Note\nexport HOST="a"\r\nPORT=\'1\' # Note\nLOG_LEVEL=', {}],
    ['only the encoding changes', 'PORT=1', Buffer.from('\uFEFFPORT=1', 'utf16le'), {}],
    ["another program's variable changes", 'SERVICE_PORT=1', 'SERVICE_PORT=2', {}],
    ['a variable of a standalone sandbox changes', 'LIVE_BASE_URL=u', 'LIVE_BASE_URL=u\nSANDBOX_PORT=1', {}],
    ['the environment has settings of its own', 'PORT=1', 'PORT=1\n', { LOG_LEVEL: 'debug' }],
    ['overridden lines are changed and removed', 'PORT=1\nHOST=a', 'PORT=2', { PORT: '3', HOST: 'b' }],
    ['a new line repeats the environment', '', 'PORT=1', { PORT: '1' }],
  ])('need no restart if %s', (_, before, after, env) => {
    expect(listChangesAfterEdit(before, after, env)).toEqual([])
  })

  it('are all compared', () => {
    const names = [...readSettings({}).known].toSorted()
    expect(listChangesAfterEdit('', names.map((name) => `${name}=a`).join('\n'))).toEqual(names)
  })

  it('need no restart once an edit is undone', () => {
    const settings = new StartupSettings({}, envFile)
    replaceFile(envFile, 'PORT=1')
    expect(listChanges(settings)).toEqual(['PORT'])
    replaceFile(envFile, '')
    expect(listChanges(settings)).toEqual([])
  })

  it("need a restart if a secret's file has a new value, but not if the API keys change", () => {
    const [secretFile, keysFile] = [join(directory, 'secret'), join(directory, 'keys.json')]
    replaceFile(secretFile, 'old')
    const settings = new StartupSettings({ LIVE_SECRET_KEY_FILE: secretFile, API_KEYS_FILE: keysFile }, envFile)
    replaceFile(secretFile, 'old\n')
    replaceFile(keysFile, '[]')
    expect(listChanges(settings)).toEqual([])
    replaceFile(secretFile, 'new')
    expect(listChanges(settings)).toEqual(['LIVE_SECRET_KEY_FILE'])
  })

  it('are not read from a pipe, which would block', () => {
    const pipe = join(directory, 'pipe')
    execFileSync('mkfifo', [pipe])
    expect(listChanges(new StartupSettings({ LIVE_SECRET_KEY_FILE: pipe }, envFile))).toEqual([])
  })

  it('do not advise a restart that would fail on an unreadable file', () => {
    const settings = new StartupSettings({}, envFile)
    replaceFile(envFile, 'PORT=1')
    settings.compare()
    rmSync(envFile)
    symlinkSync(envFile, envFile)
    expect(settings.compare().problem).toContain('can no longer read')
  })
})

describe('the overridden lines of .env', () => {
  it('are those for which the environment has another value', () => {
    const file = { PORT: '1', HOST: 'a', LOG_LEVEL: 'info', DATA_DIR: '~/data', PUBLIC_URL: '', HTTPS_PROXY: 'a:1', OTHER: '1' }
    const env = {
      PORT: '2',
      HOST: '"a"',
      LOG_LEVEL: '',
      DATA_DIR: join(homedir(), 'data'),
      PUBLIC_URL: 'u',
      https_proxy: 'b:1',
      OTHER: '2',
    }
    expect(listOverriddenSettings(env, file)).toEqual(['PORT', 'HTTPS_PROXY'])
  })
})
