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
const esdb = { EVENT_STORE_URL: 'esdb://host:2113', AUDIT_SIGNING_KEY_FILE: 'key.pem' }

/** Variable → what is said of it. */
const complaints = (variables: Environment): Record<string, string> => {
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

describe('a setting that was lost or misspelt', () => {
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
  ])('given %s, then it is named together with %s', (name, meant) => {
    expect(complaints({ ...env, [name]: 'x' })).toEqual({ [name]: expect.stringContaining(`is ${meant} meant?`) })
  })

  it.each([
    'nowhere',
    'ftp://a.example/',
    'https://a.example/ https://b.example/',
    'https://a.example/,https://a.example/',
    'https://a:b@c.example/',
  ])('given callbacks are to be passed on to %s, then that is refused', (url) => {
    expect(complaints({ ...env, LIVE_CALLBACK_FORWARD_URL: url })).toEqual({ LIVE_CALLBACK_FORWARD_URL: expect.stringMatching(/^must be/) })
  })

  it('given one that is like none, then it is named all the same', () => {
    expect(complaints({ ...env, LIVE_WXYZ: '1' })).toEqual({ LIVE_WXYZ: 'is not known' })
  })

  it('given an empty one, what Kubernetes tells each container, or the variables of an EventStoreDB in the same shell, then nobody minds', () => {
    const others = ['EVENTSTORE_PORT', 'EVENTSTORE_SERVICE_HOST', 'EVENTSTORE_PORT_2113_TCP_ADDR', 'LIVE_SERVICE_PORT_HTTP']
    const more = [
      ...others,
      'EVENTSTORE_ADMIN_PASSWORD',
      'EVENTSTORE_IMAGE',
      'EVENTSTORE_CLUSTER_SIZE',
      'EVENTSTORE_DB',
      'EVENTSTORE_INSECURE',
    ].map((name) => [name, 'x'])
    expect(complaints({ ...env, LIVE_BASEURL: ' ', ...Object.fromEntries(more) })).toEqual({})
    expect(isVendorConfigured({ LIVE_SERVICE_HOST: '10.0.0.1', LIVE_PORT: 'tcp://10.0.0.1:80' })).toBe(false)
  })

  it.each(Object.keys(env).filter((name) => name.startsWith('LIVE_')))('given %s alone, then a vendor is meant, not a sandbox', (name) => {
    expect(isVendorConfigured({ [name]: 'x' })).toBe(true)
  })

  it('given nothing but limits, then a sandbox may be started', () => {
    expect(isVendorConfigured({ LIVE_RATE_LIMIT: '5', LIVE_TIMEOUT_MS: '500', LIVE_SECRET_KEY: ' ', PORT: '1' })).toBe(false)
  })

  it('given everything but the vendor, then the message names the variables that speak of one', () => {
    const { LIVE_BASE_URL: _, ...rest } = env
    const { LIVE_BASE_URL: message } = complaints({ ...rest, LIVE_BASEURL: 'https://vendor' })
    for (const name of ['LIVE_SDK_APP_ID', 'LIVE_ADMIN_ACCOUNT', 'LIVE_SECRET_KEY', 'LIVE_CALLBACK_TOKEN', 'LIVE_BASEURL']) {
      expect(message).toContain(name)
    }
  })
})

describe('a sandbox', () => {
  const published = { LIVE_SECRET_KEY: '00112233445566778899aabbccddeeff'.repeat(2), LIVE_CALLBACK_TOKEN: 'x' }

  it('given one elsewhere, then it must be allowed in so many words, and may have secrets that everybody knows', () => {
    const elsewhere = { ...env, ...published, LIVE_BASE_URL: 'http://sandbox:3001' }
    expect(Object.keys(complaints(elsewhere)).toSorted()).toEqual(['LIVE_BASE_URL', 'LIVE_CALLBACK_TOKEN', 'LIVE_SECRET_KEY'])
    expect(loadSettings({ ...elsewhere, SANDBOX: 'allow' }).sandbox).toBe(true)
  })

  it('given leave for one, and the vendor itself, then one of the two is wrong', () => {
    expect(Object.keys(complaints({ ...env, SANDBOX: 'allow' }))).toEqual(['SANDBOX'])
    expect(Object.keys(complaints({ ...env, SANDBOX: 'yes' }))).toEqual(['SANDBOX'])
  })

  it('given an EventStoreDB, then one that was started for want of a vendor is refused there', () => {
    const beside = { ...env, ...esdb, LIVE_BASE_URL: 'http://127.0.0.1:3001' }
    expect(Object.keys(complaints({ ...beside, SANDBOX: 'beside' }))).toEqual(['EVENT_STORE_URL'])
    expect(complaints({ ...beside, SANDBOX: 'allow' })).toEqual({})
  })
})

describe('weak secrets', () => {
  it.each([
    ['LIVE_CALLBACK_TOKEN', 'Zq'],
    ['LIVE_CALLBACK_TOKEN', 'fifteen-letters'],
    ['LIVE_CALLBACK_TOKEN', 'the-token-of-this-year, y'],
    ['LIVE_CALLBACK_TOKEN', 'trying-only-callback-token'],
    ['LIVE_CALLBACK_PATH_SECRET', 'Zq'],
    ['LIVE_CALLBACK_PATH_SECRET', 'trying-only-never-in-production'],
  ])('given %s=%s, then it is refused, and not repeated', (name, value) => {
    const said = complaints({ ...env, [name]: value })
    expect(Object.keys(said)).toEqual([name])
    expect(said[name]).not.toContain(`${value} `)
  })

  it('given sixteen bytes, then they will do', () => {
    expect(complaints({ ...env, LIVE_CALLBACK_TOKEN: 'sixteen-letters!', LIVE_CALLBACK_PATH_SECRET: 'sixteen-letters-' })).toEqual({})
  })
})

describe('a .env file as people have it', () => {
  let folder: string
  beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'room-ledger-env-'))))
  afterAll(() => rmSync(folder, { recursive: true }))
  const read = (bytes: Buffer) => {
    const file = join(folder, '.env')
    writeFileSync(file, bytes)
    return withEnvFile({}, file)
  }

  const text = '# Vendor: 腾讯\nLIVE_BASE_URL="https://vendor.example"\nexport LIVE_SECRET_KEY=\'a key\'\nLOG_LEVEL = warn # quiet\n'
  const variables = { LIVE_BASE_URL: 'https://vendor.example', LIVE_SECRET_KEY: 'a key', LOG_LEVEL: 'warn' }
  const bigEndian = (content: string) => Buffer.from(content, 'utf16le').swap16()
  const lines = { '\\n': text, '\\r\\n': text.replaceAll('\n', '\r\n'), '\\r': text.replaceAll('\n', '\r') }

  describe.each(Object.entries(lines))('with lines that end in %s', (_, content) => {
    it.each([
      ['UTF-8', Buffer.from(content)],
      ['UTF-8 with a byte order mark', Buffer.from(`\uFEFF${content}`)],
      ['UTF-16 LE with a byte order mark', Buffer.from(`\uFEFF${content}`, 'utf16le')],
      ['UTF-16 LE', Buffer.from(content, 'utf16le')],
      ['UTF-16 BE with a byte order mark', bigEndian(`\uFEFF${content}`)],
      ['UTF-16 BE', bigEndian(content)],
    ])('given %s, then each variable is read', (_encoding, bytes) => {
      expect(read(bytes)).toEqual(variables)
    })
  })

  it.each(['LIVE_BASE_URL: https://vendor', 'LIVE_BASE_URL https://vendor', 'export LIVE_BASE_URL', '  LIVE_BASE_URL'])(
    'given the line %s, which sets nothing, then it is named',
    (line) => {
      expect(() => read(Buffer.from(`PORT=1\n${line}\nHOST=::1\n`))).toThrow(/\n {2}LIVE_BASE_URL .*LIVE_BASE_URL=VALUE/)
    },
  )

  it('given an empty file, then it has no variables', () => {
    expect(read(Buffer.alloc(0))).toEqual({})
  })
})
