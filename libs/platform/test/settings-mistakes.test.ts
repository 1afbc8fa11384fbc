import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadSettings, isVendorConfigured, SettingsError, withEnvFile, type Environment } from '../src/index.js'

const env = {
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com',
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: 'the-secret-key-of-the-application',
  LIVE_CALLBACK_TOKEN: 'the-token-of-this-year',
  API_KEYS_FILE: 'keys.json',
}
const esdbEnv = { EVENT_STORE_URL: 'esdb://host:2113', AUDIT_SIGNING_KEY_FILE: 'key.pem' }

/** Returns the error message for each invalid variable. */
const findProblems = (variables: Environment): Record<string, string> => {
  try {
    loadSettings(variables)
    return {}
  } catch (error) {
    if (!(error instanceof SettingsError)) {
      throw error
    }
    return Object.fromEntries(error.problems.map(({ variable, message }) => [variable, message]))
  }
}

describe('loading missing or misspelled settings', () => {
  it.each([
    ['LIVE_BASEURL', 'LIVE_BASE_URL'],
    ['LIVE_URL', 'LIVE_BASE_URL'],
    ['live_base_url', 'LIVE_BASE_URL'],
    ['LIVE_BASE_URL ', 'LIVE_BASE_URL'],
    ['\uFEFFLIVE_BASE_URL', 'LIVE_BASE_URL'],
    ['LIVE_CALLBACK_TOKENS', 'LIVE_CALLBACK_TOKEN'],
    ['LIVE_SECRETKEY', 'LIVE_SECRET_KEY'],
    ['AUDIT_SIGNING_KEY', 'AUDIT_SIGNING_KEY_FILE'],
    ['AUDIT_SINK', 'AUDIT_CHECKPOINT_SINK'],
    ['EVENTSTORE_URL', 'EVENT_STORE_URL'],
    ['EVENT_STORE', 'EVENT_STORE_URL'],
    ['EVENTS_KEY_IN_QUERRY', 'EVENTS_KEY_IN_QUERY'],
  ])('reports the misspelled variable %s and suggests %s', (name, suggestion) => {
    expect(findProblems({ ...env, [name]: 'x' })).toEqual({ [name]: expect.stringContaining(`Did you mean ${suggestion}?`) })
  })

  it.each([
    'nowhere',
    'ftp://a.example/',
    'https://a.example/ https://b.example/',
    'https://a.example/,https://a.example/',
    'https://a:b@c.example/',
  ])('rejects %s as a callback forwarding URL', (url) => {
    expect(findProblems({ ...env, LIVE_CALLBACK_FORWARD_URL: url })).toEqual({
      LIVE_CALLBACK_FORWARD_URL: expect.stringMatching(/^must be/),
    })
  })

  it('reports an unknown variable that is not similar to any setting', () => {
    expect(findProblems({ ...env, LIVE_WXYZ: '1' })).toEqual({ LIVE_WXYZ: 'is not a known setting' })
  })

  it('ignores empty variables and variables that belong to Kubernetes or EventStoreDB', () => {
    const kubernetesNames = ['EVENTSTORE_PORT', 'EVENTSTORE_SERVICE_HOST', 'EVENTSTORE_PORT_2113_TCP_ADDR', 'LIVE_SERVICE_PORT_HTTP']
    const unrelatedVariables = [
      ...kubernetesNames,
      'EVENTSTORE_ADMIN_PASSWORD',
      'EVENTSTORE_IMAGE',
      'EVENTSTORE_CLUSTER_SIZE',
      'EVENTSTORE_DB',
      'EVENTSTORE_INSECURE',
    ].map((name) => [name, 'x'])
    expect(findProblems({ ...env, LIVE_BASEURL: ' ', ...Object.fromEntries(unrelatedVariables) })).toEqual({})
    expect(isVendorConfigured({ LIVE_SERVICE_HOST: '10.0.0.1', LIVE_PORT: 'tcp://10.0.0.1:80' })).toBe(false)
  })

  it.each(Object.keys(env).filter((name) => name.startsWith('LIVE_')))('does not fall back to the sandbox when only %s is set', (name) => {
    expect(isVendorConfigured({ [name]: 'x' })).toBe(true)
  })

  it('falls back to the sandbox if the rate limit and timeout are the only vendor settings', () => {
    expect(isVendorConfigured({ LIVE_RATE_LIMIT: '5', LIVE_TIMEOUT_MS: '500', LIVE_SECRET_KEY: ' ', PORT: '1' })).toBe(false)
  })

  it('reports a missing LIVE_BASE_URL along with the other vendor variables that are set', () => {
    const { LIVE_BASE_URL: _, ...rest } = env
    const { LIVE_BASE_URL: message } = findProblems({ ...rest, LIVE_BASEURL: 'https://vendor' })
    for (const name of ['LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT', 'LIVE_SECRET_KEY', 'LIVE_CALLBACK_TOKEN', 'LIVE_BASEURL']) {
      expect(message).toContain(name)
    }
  })
})

describe('sandbox mode', () => {
  const exampleSecrets = { LIVE_SECRET_KEY: '00112233445566778899aabbccddeeff'.repeat(2), LIVE_CALLBACK_TOKEN: 'x' }

  it('requires SANDBOX=allow to use the example secrets with a remote sandbox', () => {
    const remoteSandboxEnv = { ...env, ...exampleSecrets, LIVE_BASE_URL: 'http://sandbox:3001' }
    expect(Object.keys(findProblems(remoteSandboxEnv)).toSorted()).toEqual(['LIVE_BASE_URL', 'LIVE_CALLBACK_TOKEN', 'LIVE_SECRET_KEY'])
    expect(loadSettings({ ...remoteSandboxEnv, SANDBOX: 'allow' }).sandbox).toBe(true)
  })

  it('rejects SANDBOX if its value is unknown or the real vendor is configured', () => {
    expect(Object.keys(findProblems({ ...env, SANDBOX: 'allow' }))).toEqual(['SANDBOX'])
    expect(Object.keys(findProblems({ ...env, SANDBOX: 'yes' }))).toEqual(['SANDBOX'])
  })

  it('rejects an EventStoreDB URL if the sandbox was started automatically', () => {
    const localSandboxEnv = { ...env, ...esdbEnv, LIVE_BASE_URL: 'http://127.0.0.1:3001' }
    expect(Object.keys(findProblems({ ...localSandboxEnv, SANDBOX: 'beside' }))).toEqual(['EVENT_STORE_URL'])
    expect(findProblems({ ...localSandboxEnv, SANDBOX: 'allow' })).toEqual({})
  })
})

describe('the secret strength check', () => {
  it.each([
    ['LIVE_CALLBACK_TOKEN', 'Zq'],
    ['LIVE_CALLBACK_TOKEN', 'fifteen-letters'],
    ['LIVE_CALLBACK_TOKEN', 'the-token-of-this-year, y'],
    ['LIVE_CALLBACK_TOKEN', 'trying-only-callback-token'],
    ['LIVE_CALLBACK_PATH_SECRET', 'Zq'],
    ['LIVE_CALLBACK_PATH_SECRET', 'trying-only-never-in-production'],
  ])('rejects %s=%s without including the value in the error', (name, value) => {
    const problems = findProblems({ ...env, [name]: value })
    expect(Object.keys(problems)).toEqual([name])
    expect(problems[name]).not.toContain(`${value} `)
  })

  it('accepts secrets of 16 bytes', () => {
    expect(findProblems({ ...env, LIVE_CALLBACK_TOKEN: 'sixteen-letters!', LIVE_CALLBACK_PATH_SECRET: 'sixteen-letters-' })).toEqual({})
  })
})

describe('.env file formats', () => {
  let directory: string
  beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-env-'))))
  afterAll(() => rmSync(directory, { recursive: true }))
  const loadEnvFile = (bytes: Buffer) => {
    const file = join(directory, '.env')
    writeFileSync(file, bytes)
    return withEnvFile({}, file)
  }

  const text = '# Vendor: 腾讯\nLIVE_BASE_URL="https://vendor.example"\nexport LIVE_SECRET_KEY=\'a key\'\nLOG_LEVEL = warn # quiet\n'
  const variables = { LIVE_BASE_URL: 'https://vendor.example', LIVE_SECRET_KEY: 'a key', LOG_LEVEL: 'warn' }
  const encodeUtf16Be = (content: string) => Buffer.from(content, 'utf16le').swap16()
  const contentByLineEnding = { '\\n': text, '\\r\\n': text.replaceAll('\n', '\r\n'), '\\r': text.replaceAll('\n', '\r') }

  describe.each(Object.entries(contentByLineEnding))('with %s line endings', (_, content) => {
    it.each([
      ['UTF-8', Buffer.from(content)],
      ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${content}`)],
      ['UTF-16 LE with a byte order mark', Buffer.from(`\uFEFF${content}`, 'utf16le')],
      ['UTF-16 BE with a byte order mark', encodeUtf16Be(`\uFEFF${content}`)],
    ])('reads every variable from a file encoded as %s', (_encoding, bytes) => {
      expect(loadEnvFile(bytes)).toEqual(variables)
    })

    it.each([Buffer.from(content, 'utf16le'), encodeUtf16Be(content)])('rejects UTF-16 without a byte order mark (case %#)', (bytes) => {
      expect(() => loadEnvFile(bytes)).toThrow(/LIVE_BASE_URL on line \d+ .* byte order mark/)
    })
  })

  it.each(['LIVE_BASE_URL: https://vendor', 'LIVE_BASE_URL https://vendor', 'export LIVE_BASE_URL', '  LIVE_BASE_URL'])(
    'reports an error for the line %s, which is not a valid assignment',
    (line) => {
      expect(() => loadEnvFile(Buffer.from(`PORT=1\n${line}\nHOST=::1\n`))).toThrow(/\n {2}LIVE_BASE_URL .*LIVE_BASE_URL=VALUE/)
    },
  )

  it('reads no variables from an empty file', () => {
    expect(loadEnvFile(Buffer.alloc(0))).toEqual({})
  })
})
