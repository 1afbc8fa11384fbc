import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { homedir, tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { buildProductionChecklist, loadSettings, readSettings, type Environment } from '../src/settings/index.js'

const token = 'the-token-of-this-year'
const env = {
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com',
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: 'the-secret-key-of-the-application',
  LIVE_CALLBACK_TOKEN: token,
  API_KEYS_FILE: 'keys.json',
}
const listProblems = (variables: Environment): string[] =>
  readSettings({ ...env, ...variables }).problems.map(({ variable, message }) => `${variable} ${message}`)

let directory: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-values-'))
  return () => rmSync(directory, { recursive: true })
})
const writeSecret = (content: string | Buffer): string => {
  const file = join(directory, 'secret')
  writeFileSync(file, content)
  return file
}

describe('loading secrets from files', () => {
  it.each([
    ['LIVE_SECRET_KEY', 'another-secret-key'],
    ['LIVE_CALLBACK_TOKEN', `${token},the-token-of-last-year`],
    ['LIVE_CALLBACK_PATH_SECRET', 'a-long-enough-path-secret'],
    ['LIVE_CALLBACK_FORWARD_URL', 'https://backend.test/?key=1'],
    ['OIDC_CLIENT_SECRET', 'a-client-secret'],
    ['EVENT_STORE_URL', 'esdb://user:password@store.test:2113'],
    ['AUDIT_CHECKPOINT_SINK', 'https://user:password@sink.test/'],
  ])('reads %s from a file if the corresponding _FILE variable is set', (variable, value) => {
    const base = { ...env, AUDIT_SIGNING_KEY_FILE: 'k.pem', OIDC_ISSUER: 'https://id.test', OIDC_AUDIENCE: 'a', OIDC_CLIENT_ID: 'c' }
    const fromFile = loadSettings({ ...base, [variable]: undefined, [`${variable}_FILE`]: writeSecret(`${value}\n`) })
    expect(fromFile).toEqual(loadSettings({ ...base, [variable]: value }))
  })

  it.each([
    ['a byte order mark', Buffer.from(`\uFEFF${token}\r\n`)],
    ['UTF-16', Buffer.from(`\uFEFF${token}\r\n`, 'utf16le')],
    ['big-endian UTF-16', Buffer.from(`\uFEFF${token}`, 'utf16le').swap16()],
  ])('reads a secret from a file that uses %s', (_, content) => {
    const { live } = loadSettings({ ...env, LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_TOKEN_FILE: writeSecret(content) })
    expect(live.callbackTokens).toEqual([token])
  })

  it.each([
    [Buffer.from(token, 'utf16le'), 'UTF-16 without a byte order mark'],
    [Buffer.from(`${token}é`, 'latin1'), 'is not valid UTF-8'],
  ])('rejects a secret whose file would be misread (case %#)', (content, cause) => {
    expect(listProblems({ LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_TOKEN_FILE: writeSecret(content) })).toEqual([
      expect.stringContaining(cause),
    ])
  })

  it('rejects a secret that is set both directly and through its _FILE variable', () => {
    expect(listProblems({ LIVE_SECRET_KEY_FILE: writeSecret('x') })).toEqual([
      'LIVE_SECRET_KEY and LIVE_SECRET_KEY_FILE are both set. Set only one of them',
    ])
  })

  it('reports an empty or missing secret file once, and does not print a nonexistent path in case it is the secret itself', () => {
    expect(listProblems({ LIVE_SECRET_KEY: '', LIVE_SECRET_KEY_FILE: writeSecret('\n') })).toEqual([expect.stringContaining('is empty')])
    expect(listProblems({ LIVE_SECRET_KEY: '', LIVE_SECRET_KEY_FILE: 'hunter2' })).toEqual([
      'LIVE_SECRET_KEY_FILE names a file that cannot be found (ENOENT)',
    ])
  })

  it('rejects a weak secret in a file', () => {
    expect(listProblems({ LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_TOKEN_FILE: writeSecret('short') })).toEqual([
      expect.stringContaining('at least 16 bytes'),
    ])
  })
})

describe('loading settings that contain unexpanded shell syntax', () => {
  it.each(['"', "'"])('removes surrounding %s quotes from every value', (quote) => {
    const plainEnv = { ...env, PORT: '8080', DATA_DIR: directory, LIVE_CALLBACK_PATH_SECRET: '' }
    const quotedEnv = Object.fromEntries(Object.entries(plainEnv).map(([name, value]) => [name, quote + value + quote]))
    expect(loadSettings(quotedEnv)).toEqual(loadSettings(plainEnv))
  })

  it('expands ~ in every path', () => {
    const paths = { DATA_DIR: '"~/d"', EVENT_STORE_URL: 'sqlite:~/s.db', API_KEYS_FILE: '~/k', AUDIT_CHECKPOINT_SINK: '~/c' }
    expect(loadSettings({ ...env, ...paths })).toMatchObject({
      dataDir: join(homedir(), 'd'),
      eventStore: { path: join(homedir(), 's.db') },
      apiKeysFile: join(homedir(), 'k'),
      audit: { checkpointSink: join(homedir(), 'c'), signingKeyFile: join(homedir(), 'd', 'audit-key.pem') },
    })
  })

  it.each([
    ['DATA_DIR', '${HOME}/ledger'],
    ['DATA_DIR', '$HOME/ledger'],
    ['DATA_DIR', '%APPDATA%\\ledger'],
    ['DATA_DIR', '~anna/ledger'],
    ['DATA_DIR', '"/srv/ledger" # the volume'],
    ['DATA_DIR', '/srv/ledger # the volume'],
    ['EVENT_STORE_URL', 'sqlite:$HOME/ledger.db'],
    ['EVENT_STORE_URL', 'sqlite:{DATA_DIR}/room-ledger.db'],
    ['EVENT_STORE_URL', 'sqlite://~/ledger.db'],
    ['DATA_DIR', '/srv/ledger-$STAGE'],
    ['LIVE_CALLBACK_TOKEN', '${THE_CALLBACK_TOKEN}'],
    ['LIVE_SECRET_KEY', '$(VENDOR_SECRET)'],
    ['LEDGER_ORIGIN', '${DOMAIN}/rooms'],
  ])('rejects %s=%s and names the variable in the error', (variable, value) => {
    expect(listProblems({ [variable]: value })).toEqual([expect.stringMatching(`^${variable} `)])
  })

  it('refuses to start a new ledger if the data is in a directory that is literally named "~"', () => {
    const workingDirectory = process.cwd()
    onTestFinished(() => process.chdir(workingDirectory))
    process.chdir(directory)
    mkdirSync('./~/room-ledger-literal', { recursive: true })
    const problems = listProblems({ DATA_DIR: '~/room-ledger-literal' })
    process.chdir(workingDirectory)

    expect(problems).toEqual([expect.stringMatching(/^DATA_DIR means .* Move it there/)])
  })
})

describe('loading the proxy settings', () => {
  it('prefers the lower-case variables, and reads host:port as an HTTP proxy', () => {
    const variables = { https_proxy: 'lower.test:3128', HTTPS_PROXY: 'http://upper.test', NO_PROXY: '"a.test, b.test"' }
    expect(loadSettings({ ...env, ...variables }).proxy).toEqual({
      httpProxy: '',
      httpsProxy: 'http://lower.test:3128/',
      noProxy: 'a.test,b.test',
    })
  })

  it.each(['socks5://proxy.test', 'http://user:hunter2%@proxy.test', 'http://user:1/hunter2@proxy.test'])(
    'rejects the proxy URL %s without including it in the error',
    (value) => {
      const problems = listProblems({ HTTPS_PROXY: value })
      expect(problems).toEqual([expect.stringMatching(/^HTTPS_PROXY must be/)])
      expect(problems.join()).not.toContain('hunter2')
    },
  )
})

describe('the production checklist', () => {
  const createEsdbEnv = (url: string) => ({ EVENT_STORE_URL: url, AUDIT_SIGNING_KEY_FILE: 'key.pem' })
  it.each<[id: string, expected: string, variables: Environment]>([
    ['store-tls', 'absent', {}],
    ['store-password', 'absent', {}],
    ['store-tls', 'done', createEsdbEnv('esdb://store.test')],
    ['store-password', 'absent', createEsdbEnv('esdb://store.test')],
    ['store-password', 'open', createEsdbEnv('esdb://admin:changeit@store.test')],
    ['store-password', 'done', createEsdbEnv('esdb://admin:other@store.test')],
    ['api-keys', 'absent', {}],
    ['metrics-closed', 'absent', {}],
    ['metrics-closed', 'open', { PUBLIC_URL: 'https://ledger.test' }],
    ['metrics-closed', 'open', { HOST: '0.0.0.0' }],
    ['metrics-closed', 'done', { METRICS_SCOPE: 'metrics:read' }],
    ['checkpoint-sink', 'open', { AUDIT_CHECKPOINT_SINK: 'data/checkpoints' }],
    ['checkpoint-sink', 'done', { AUDIT_CHECKPOINT_SINK: 'https://sink.test' }],
    ['callback-probe', 'open', { PUBLIC_URL: 'https://ledger.test' }],
    ['callback-probe', 'done', { PUBLIC_URL: 'https://ledger.test', LIVE_CALLBACK_PROBE: 'true' }],
    ['callback-senders', 'open', { LIVE_CALLBACK_ALLOWED_IPS: '0.0.0.0/0' }],
  ])('reports the item %s as %s when the settings are %j', (id, expected, variables) => {
    const item = buildProductionChecklist(loadSettings({ ...env, ...variables })).find((candidate) => candidate.id === id)
    expect(item?.ok).toBe({ absent: undefined, open: false, done: true }[expected])
  })
})
