import { BlockList } from 'node:net'
import { join } from 'node:path'
import { scopes, type Scope } from '../auth/credential.js'
import { parseEventStoreUrl, invalidEventStoreUrlMessage, type EventStoreSettings } from './event-store-url.js'
import { isLoopback, parseIpRanges } from './addresses.js'
import type { SettingsReader } from './settings-reader.js'

/** The widest private networks are 10.0.0.0/8 and fc00::/7: a wider range holds clients, who could then name any address as theirs. */
const widest = { ipv4: 8, ipv6: 7 }

/** Reads access settings: `API_KEYS_FILE`, `OIDC_*`, `METRICS_SCOPE`, `DOCS_SCOPE`, `EVENTS_KEY_IN_QUERY` and `TRUSTED_PROXIES`. */
export const readAccessSettings = ({ text, url, choice, ranges, complain }: SettingsReader) => {
  const apiKeysFile = text('API_KEYS_FILE')
  // The issuer is compared with the tokens' own claim, character by character: kept as it was written.
  const issuer = text('OIDC_ISSUER')
  const audience = text('OIDC_AUDIENCE')
  const address = url('OIDC_ISSUER')
  if (address && address.protocol !== 'https:' && !isLoopback(address)) {
    complain('OIDC_ISSUER', 'must begin with https:// (http:// is for an issuer on this very machine): its keys are trusted as they come')
  }
  if (issuer === undefined && audience !== undefined) {
    complain('OIDC_ISSUER', 'is required with OIDC_AUDIENCE')
  }
  if (issuer !== undefined && audience === undefined) {
    complain('OIDC_AUDIENCE', 'is required with OIDC_ISSUER')
  }
  const clientId = text('OIDC_CLIENT_ID')
  const clientSecret = text('OIDC_CLIENT_SECRET')
  const scope = text('OIDC_SCOPE') ?? 'rooms:read rooms:command events:read audit:read admin'
  if (clientId !== undefined && issuer === undefined) {
    complain('OIDC_CLIENT_ID', 'is the client at an issuer: set OIDC_ISSUER too')
  }
  if (clientId === undefined && clientSecret !== undefined) {
    complain('OIDC_CLIENT_ID', 'is required with OIDC_CLIENT_SECRET')
  }
  if (apiKeysFile === undefined && issuer === undefined) {
    complain('API_KEYS_FILE', 'is required: without it (or OIDC_ISSUER) no client could use the service')
  }
  return {
    apiKeysFile,
    oidc: issuer !== undefined && audience !== undefined ? { issuer, audience } : undefined,
    /** This service's registration at the issuer, for sign-in to the console; undefined = not offered. */
    oidcClient: clientId === undefined ? undefined : { id: clientId, secret: clientSecret, scope },
    /** Needed for /metrics, for /docs; undefined = open. */
    metricsScope: choice<Scope | ''>('METRICS_SCOPE', '', ['', ...scopes]) || undefined,
    docsScope: choice<Scope | ''>('DOCS_SCOPE', '', ['', ...scopes.filter((scope) => scope !== 'metrics:read')]) || undefined,
    /** Proxies whose X-Forwarded-* headers are believed; undefined = none. */
    trustedProxies: ranges('TRUSTED_PROXIES', widest),
    /** The live feed takes a credential in the query. */
    keysInQuery: choice('EVENTS_KEY_IN_QUERY', '', ['', 'allow']) === 'allow',
  }
}

/** Signed checkpoints: `AUDIT_*`. */
export const readAuditSettings = ({ text, integer, complain }: SettingsReader, defaultKeyFile: string) => {
  const checkpointSink = text('AUDIT_CHECKPOINT_SINK')
  if (checkpointSink !== undefined && /^[a-z][a-z\d+.-]*:\/\//i.test(checkpointSink) && URL.parse(checkpointSink)?.protocol !== 'https:') {
    complain('AUDIT_CHECKPOINT_SINK', 'must be a directory or an address that begins with https://')
  }
  return {
    signingKeyFile: text('AUDIT_SIGNING_KEY_FILE') ?? defaultKeyFile,
    /** A directory or an HTTPS URL. */
    checkpointSink,
    checkpointIntervalMs: integer('AUDIT_CHECKPOINT_INTERVAL_MS', 60_000, 100, 86_400_000),
  }
}

/** The ledger's own name, the service's address, and the browsers' origins. */
export const readOriginSettings = ({ text, list, url, complain }: SettingsReader, sdkAppId: number) => {
  const ledgerOrigin = (text('LEDGER_ORIGIN') ?? 'room-ledger.local/{sdkAppId}').replaceAll('{sdkAppId}', String(sdkAppId))
  // It names a key in signed notes, where neither white space nor a plus may stand.
  if (/[\s+\p{Cc}]|:\/\//u.test(ledgerOrigin)) {
    complain('LEDGER_ORIGIN', 'must be like an address without https://, with neither white space nor +, e.g. ledger.example.org/rooms')
  }
  const corsOrigins = list('CORS_ORIGINS')
  if (!corsOrigins.every((origin) => /^https?:/.test(origin) && URL.parse(origin)?.origin === origin)) {
    complain('CORS_ORIGINS', 'must be a comma-separated list of origins such as https://dashboard.example.org, without a path')
  }
  return {
    /** Schemaless URL: the ledger's name in its checkpoints. */
    ledgerOrigin,
    /** How others reach the service, without a slash at the end; undefined = as a request names it. */
    publicUrl: url('PUBLIC_URL')?.href.replace(/\/+$/, ''),
    corsOrigins,
  }
}

/** This machine: a first webhook is tried out on a laptop. */
const hereInSandbox = ['localhost', '127.0.0.0/8', '::1']

/** `DELIVERY_ALLOW`: names of hosts, and addresses or ranges of them. */
export const readDeliveryAllowlist = ({ list, complain }: SettingsReader, isSandbox: boolean) => {
  const given = [...list('DELIVERY_ALLOW').map((one) => one.toLowerCase()), ...(isSandbox ? hereInSandbox : [])]
  const isRange = (one: string): boolean => /^[\d.]+(\/\d+)?$|:/.test(one)
  const hosts = given.filter((one) => !isRange(one))
  const networks = parseIpRanges(given.filter(isRange))
  if (!networks || !hosts.every((host) => /^[\w-]+(\.[\w-]+)*$/.test(host))) {
    complain('DELIVERY_ALLOW', 'must be a comma-separated list of hosts and networks such as hooks.internal or 10.0.0.0/8, without a port')
  }
  return { hosts: new Set(hosts), networks: networks ?? new BlockList() }
}

/** `EVENT_STORE_URL`, and what an EventStoreDB needs beside it. */
export const readEventStoreSettings = (
  { text, complain }: SettingsReader,
  dataDir: string,
  sandbox: 'allow' | 'beside' | undefined,
): EventStoreSettings => {
  const value = text('EVENT_STORE_URL') ?? `sqlite:${join(dataDir, 'room-ledger.db')}`
  const store = parseEventStoreUrl(value)
  if (!store) {
    complain('EVENT_STORE_URL', invalidEventStoreUrlMessage)
  } else if (store.kind === 'sqlite') {
    return store
  } else if (sandbox === 'beside') {
    complain('EVENT_STORE_URL', 'names an EventStoreDB, and LIVE_BASE_URL no vendor: set that, or SANDBOX=allow to try it with a sandbox')
  } else if (text('AUDIT_SIGNING_KEY_FILE') === undefined) {
    complain('AUDIT_SIGNING_KEY_FILE', 'is required with EventStoreDB: all instances of the service sign with the same key')
  }
  return store ?? { kind: 'eventstoredb', connectionString: value }
}
