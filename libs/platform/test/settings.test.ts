import { BlockList } from 'node:net'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { loadSettings, describeEventStore, isVendorConfigured, SettingsError, withEnvFile } from '../src/index.js'

const secretKey = 'the-secret-key-of-the-application'
const tokens = ['the-token-of-last-year', 'the-token-of-this-year']
const env = {
  LIVE_BASE_URL: 'https://adminapisgp.im.qcloud.com/',
  LIVE_SDK_APP_ID: '1400000000',
  LIVE_ADMIN_ACCOUNT: 'administrator',
  LIVE_SECRET_KEY: secretKey,
  LIVE_CALLBACK_TOKEN: tokens.join(', '),
  API_KEYS_FILE: 'keys.json',
}

/** Returns the error, or undefined if the settings are valid. */
const getError = (variables: Record<string, string | undefined>): SettingsError | undefined => {
  try {
    loadSettings(variables)
    return undefined
  } catch (error) {
    if (error instanceof SettingsError) {
      return error
    }
    throw error
  }
}
const findInvalidVariables = (overrides: Record<string, string | undefined>): string[] =>
  getError({ ...env, ...overrides })?.problems.map(({ variable }) => variable) ?? []

describe('loading the settings', () => {
  it('allows webhooks to localhost in sandbox mode', () => {
    const { deliveryAllow } = loadSettings({ ...env, LIVE_BASE_URL: 'http://127.0.0.1:3001', SANDBOX: 'allow' })
    expect(deliveryAllow.hosts.has('localhost')).toBe(true)
    const isAllowed = (address: string, family: 'ipv4' | 'ipv6') => deliveryAllow.networks.check(address, family)
    expect([isAllowed('127.0.0.1', 'ipv4'), isAllowed('::1', 'ipv6'), isAllowed('10.0.0.1', 'ipv4')]).toEqual([true, true, false])
  })

  it('uses the documented defaults if only the required variables are set', () => {
    expect(loadSettings(env)).toEqual({
      host: '127.0.0.1',
      port: 3000,
      inheritedSockets: [],
      eventStore: { kind: 'sqlite', path: 'data/room-ledger.db' },
      dataDir: 'data',
      sandbox: false,
      live: {
        baseUrl: 'https://adminapisgp.im.qcloud.com',
        sdkAppId: 1400000000,
        adminAccount: 'administrator',
        secretKey,
        timeoutMs: 5000,
        trustedOperators: [],
        rateLimit: 200,
        callbackTokens: tokens,
        callbackPathSecret: undefined,
        callbackProbe: false,
        proxyHoldsCallbacks: false,
        callbackInboxBytes: 1024 ** 3,
        callbackKeep: [],
        recordOnAir: false,
        callbackAllowedIps: undefined,
        callbackForwardUrls: [],
      },
      deliveryAllow: { hosts: new Set(), networks: expect.any(BlockList) },
      retentionDays: 0,
      retentionScope: 'all',
      isRetentionScopeSet: false,
      confirmationTimeoutMs: 30_000,
      apiKeysFile: 'keys.json',
      oidc: undefined,
      requireReason: false,
      audit: { signingKeyFile: 'data/audit-key.pem', checkpointSink: undefined, checkpointIntervalMs: 60_000, isSinkInLocalVolume: false },
      corsOrigins: [],
      logLevel: 'info',
      ledgerOrigin: 'room-ledger.local/1400000000',
      reconcileRate: 1,
      isReconcileRateSet: false,
      keysInQuery: false,
    })
  })

  it('freezes the settings', () => {
    const settings = loadSettings({ ...env, LIVE_CALLBACK_ALLOWED_IPS: '10.0.0.0/8' })
    expect(() => Object.assign(settings, { port: 1 })).toThrow(TypeError)
    expect(() => Object.assign(settings.live, { secretKey: '' })).toThrow(TypeError)
    expect(() => (settings.live.callbackTokens as string[]).push('another')).toThrow(TypeError)
  })

  it('lists all missing variables in one error', () => {
    const message = getError({})?.message
    for (const name of [
      'LIVE_BASE_URL',
      'LIVE_SDK_APP_ID',
      'LIVE_ADMIN_ACCOUNT',
      'LIVE_SECRET_KEY',
      'LIVE_CALLBACK_TOKEN',
      'API_KEYS_FILE',
    ]) {
      expect(message).toContain(`\n  ${name} `)
    }
  })

  it('lists all invalid variables in one error', () => {
    const invalidEnv = { PORT: '-1', LOG_LEVEL: 'loud', LIVE_BASE_URL: 'ftp://x', REQUIRE_REASON: 'yes', EVENT_STORE_URL: 'mysql://u:p@h' }
    expect(findInvalidVariables(invalidEnv).toSorted()).toEqual(['EVENT_STORE_URL', 'LIVE_BASE_URL', 'LOG_LEVEL', 'PORT', 'REQUIRE_REASON'])
  })

  it.each([
    ['PORT', ['0', '65535'], ['65536', '80.5', '0x50', '1e3', ' - ', 'http']],
    ['LIVE_SDK_APP_ID', ['1', '4294967295'], ['0', '4294967296', 'abc']],
    ['LIVE_TIMEOUT_MS', ['100'], ['99', '60001']],
    ['LIVE_RATE_LIMIT', ['1'], ['0']],
    ['RECONCILE_RATE', ['0', '0.25', '200'], ['-1', '.5', '1.', '1,5', '200.1', '1e2', 'fast']],
    ['CONFIRMATION_TIMEOUT_MS', ['100'], ['0']],
    ['AUDIT_CHECKPOINT_INTERVAL_MS', ['100'], ['soon']],
    ['EVENT_STORE_URL', ['sqlite:/var/lib/x.db', 'sqlite:x'], ['sqlite:', 'sqlite::memory:', 'x.db', 'esdb://', 'http://host:2113']],
    [
      'LIVE_BASE_URL',
      ['http://127.0.0.1:3001', 'http://localhost', 'http://[::1]:80', 'https://h/prefix'],
      ['h:80', 'http://h', 'http://127.0.0.1.example.org', 'https://user:pw@h', 'https://h?a=b', 'https://h#a'],
    ],
    // The vendor accepts 1 to 128 bytes (Tencent Cloud document 647/69528). The service also requires at least 16.
    ['LIVE_CALLBACK_TOKEN', ['x'.repeat(16), 'x'.repeat(128)], ['x'.repeat(15), 'x'.repeat(129), `${'x'.repeat(16)},${'ü'.repeat(65)}`]],
    ['LIVE_CALLBACK_UNSIGNED', ['allow'], ['yes', 'true']],
    [
      'LIVE_CALLBACK_PATH_SECRET',
      ['aZ09._~-aZ09._~-', 'YWJjYWJjYWJjYWJj=='],
      ['a/b', 'a b', 'a?b', ',', 'aZ09._~-aZ09._~-,', 'x'.repeat(129)],
    ],
    [
      'LIVE_CALLBACK_ALLOWED_IPS',
      ['10.0.0.1', '10.0.0.0/8, 2001:db8::/32', '0.0.0.0/0'],
      ['10.0.0', '10.0.0.0/33', '10.0.0.0/', '10.0.0.0/8/8', '::1/129', 'host'],
    ],
    [
      'TRUSTED_PROXIES',
      ['127.0.0.1', '10.0.0.0/8, fd00::/8', 'fc00::/7', '::ffff:10.0.0.0/104'],
      [
        'proxy.example.org',
        'true',
        '10.0.0.0/33',
        '0.0.0.0/0',
        '::/0',
        '10.0.0.1, 0.0.0.0/0',
        '0.0.0.0/1, 128.0.0.0/1',
        '::/1',
        '::ffff:0:0/96',
        '0:0:0:0:0:ffff:8000:0/97',
      ],
    ],
    ['METRICS_SCOPE', ['admin', 'audit:read', 'metrics:read'], ['everybody', 'admin, rooms:read', 'Admin']],
    ['DOCS_SCOPE', ['rooms:read'], ['true', 'metrics:read']],
    ['EVENTS_KEY_IN_QUERY', ['allow'], ['true', 'yes', 'Allow']],
    ['LEDGER_ORIGIN', ['ledger.example.org/rooms'], ['https://ledger.example.org', 'a b', 'a+b']],
    ['CORS_ORIGINS', ['https://a.example, http://localhost:5173'], ['*', 'a.example', 'https://a.example/', 'https://a.example/path']],
    ['AUDIT_CHECKPOINT_SINK', ['/mnt/worm', 'https://worm.example/x'], ['http://worm.example', 's3://', 'gs://bucket']],
    ['LOG_LEVEL', ['fatal', 'trace', 'silent'], ['INFO']],
    ['REQUIRE_REASON', ['true', 'false'], ['1']],
  ])('accepts valid values of %s and reports invalid ones', (variable, validValues, invalidValues) => {
    for (const value of validValues) {
      expect([value, findInvalidVariables({ [variable]: value })]).toEqual([value, []])
    }
    for (const value of invalidValues) {
      expect([value, findInvalidVariables({ [variable]: value })]).toEqual([value, [variable]])
    }
  })

  it('trusts any operator but its own admin account', () => {
    expect(findInvalidVariables({ TRUSTED_OPERATORS: 'shop, other' })).toEqual([])
    expect(findInvalidVariables({ TRUSTED_OPERATORS: `shop, ${env.LIVE_ADMIN_ACCOUNT}` })).toEqual(['TRUSTED_OPERATORS'])
  })

  it('treats an empty variable as unset', () => {
    expect(loadSettings({ ...env, PORT: '', LOG_LEVEL: '  ' })).toMatchObject({ port: 3000, logLevel: 'info' })
    expect(findInvalidVariables({ LIVE_SECRET_KEY: ' ' })).toEqual(['LIVE_SECRET_KEY'])
  })

  it('allows API keys in the query string when EVENTS_KEY_IN_QUERY is "allow", but not when it is blank', () => {
    expect(loadSettings({ ...env, EVENTS_KEY_IN_QUERY: 'allow' }).keysInQuery).toBe(true)
    expect(loadSettings({ ...env, EVENTS_KEY_IN_QUERY: ' ' }).keysInQuery).toBe(false)
  })

  it('requires a callback token unless unsigned callbacks are explicitly allowed', () => {
    expect(findInvalidVariables({ LIVE_CALLBACK_TOKEN: ' , ' })).toEqual(['LIVE_CALLBACK_TOKEN'])
    expect(loadSettings({ ...env, LIVE_CALLBACK_TOKEN: '', LIVE_CALLBACK_UNSIGNED: 'allow' }).live.callbackTokens).toEqual([])
  })

  it('accepts an OIDC issuer instead of API keys if an audience is set and the issuer uses HTTPS or localhost', () => {
    const oidc = { API_KEYS_FILE: undefined, OIDC_ISSUER: 'https://id.example.org/', OIDC_AUDIENCE: 'room-ledger' }
    expect(loadSettings({ ...env, ...oidc }).oidc).toEqual({ issuer: 'https://id.example.org/', audience: 'room-ledger' })
    expect(findInvalidVariables({ ...oidc, OIDC_AUDIENCE: '' })).toEqual(['OIDC_AUDIENCE'])
    expect(findInvalidVariables({ ...oidc, OIDC_ISSUER: '' })).toEqual(['OIDC_ISSUER', 'API_KEYS_FILE'])
    expect(findInvalidVariables({ ...oidc, OIDC_ISSUER: 'http://id.example.org' })).toEqual(['OIDC_ISSUER'])
    expect(findInvalidVariables({ ...oidc, OIDC_ISSUER: 'http://127.0.0.1:8080' })).toEqual([])
    const client = { OIDC_CLIENT_ID: 'console', OIDC_SCOPE: 'rooms:read' }
    expect(loadSettings({ ...env, ...oidc, ...client }).oidcClient).toEqual({ id: 'console', secret: undefined, scope: 'rooms:read' })
    expect(findInvalidVariables(client)).toEqual(['OIDC_CLIENT_ID'])
    expect(findInvalidVariables({ ...oidc, OIDC_CLIENT_SECRET: 'its-secret' })).toEqual(['OIDC_CLIENT_ID'])
  })

  it('matches IPv4 and IPv6 addresses against the allowed ranges', () => {
    const allowedIps = loadSettings({ ...env, LIVE_CALLBACK_ALLOWED_IPS: '10.1.0.0/16,203.0.113.7,2001:db8::/32' }).live.callbackAllowedIps!
    expect(['10.1.2.3', '203.0.113.7', '10.2.0.1', '203.0.113.8'].map((ip) => allowedIps.check(ip, 'ipv4'))).toEqual([
      true,
      true,
      false,
      false,
    ])
    expect(['2001:db8::1', '::ffff:10.1.2.3', '::1'].map((ip) => allowedIps.check(ip, 'ipv6'))).toEqual([true, true, false])
  })

  it('requires AUDIT_SIGNING_KEY_FILE when the store is EventStoreDB', () => {
    const url = 'esdb+discover://admin:changeit@host:2113'
    expect(findInvalidVariables({ EVENT_STORE_URL: url })).toEqual(['AUDIT_SIGNING_KEY_FILE'])
    const { eventStore } = loadSettings({ ...env, EVENT_STORE_URL: url, AUDIT_SIGNING_KEY_FILE: 'key.pem' })
    expect(eventStore).toEqual({ kind: 'eventstoredb', connectionString: url })
  })

  it('never includes a secret in an error message or in the displayed event store URL', () => {
    const secret = 'hunter2-hunter2-hunter2'
    const names = ['EVENT_STORE_URL', 'LIVE_BASE_URL', 'LIVE_SDK_APP_ID', 'LIVE_CALLBACK_UNSIGNED', 'LIVE_CALLBACK_ALLOWED_IPS', 'PORT']
    const otherNames = ['LIVE_CALLBACK_PATH_SECRET', 'LEDGER_ORIGIN', 'CORS_ORIGINS', 'LOG_LEVEL', 'OIDC_ISSUER', 'AUDIT_CHECKPOINT_SINK']
    const settingsError = getError({
      ...env,
      ...Object.fromEntries([...names, ...otherNames].map((name) => [name, `esdb://${secret}/ +`])),
    })
    expect(settingsError?.problems.length).toBeGreaterThanOrEqual(names.length + otherNames.length)
    expect(settingsError?.message).not.toContain(secret)
    const { eventStore } = loadSettings({
      ...env,
      EVENT_STORE_URL: `esdb://admin:${secret}@one:2113,two:2113?tls=true&userKeyFile=${secret}`,
      AUDIT_SIGNING_KEY_FILE: '/run/secrets/audit-key.pem',
    })
    expect(describeEventStore(eventStore)).toBe('esdb://one:2113,two:2113')
  })
})

describe('the .env file', () => {
  let directory: string
  beforeAll(() => void (directory = mkdtempSync(join(tmpdir(), 'room-ledger-env-'))))
  afterAll(() => rmSync(directory, { recursive: true }))

  it('fills in unset variables without overriding the environment', () => {
    const envFile = join(directory, 'full.env')
    writeFileSync(envFile, '# comment\nPORT=4000\nLOG_LEVEL="debug"\nHOST=0.0.0.0\n')
    expect(loadSettings(withEnvFile({ ...env, PORT: '5000', LOG_LEVEL: '' }, envFile))).toMatchObject({
      port: 5000,
      logLevel: 'debug',
      host: '0.0.0.0',
    })
    expect(isVendorConfigured(withEnvFile({}, envFile))).toBe(false)
    expect(isVendorConfigured(withEnvFile({ LIVE_BASE_URL: 'https://x' }, envFile))).toBe(true)
  })

  it('is optional, but causes an error if it is unreadable', () => {
    expect(loadSettings(withEnvFile(env, join(directory, 'none.env'))).port).toBe(3000)
    expect(() => loadSettings(withEnvFile(env, directory))).toThrow(SettingsError)
  })
})
