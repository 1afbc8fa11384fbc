import { BlockList } from 'node:net'
import { join } from 'node:path'
import { scopes, type Scope } from '../routes/credential.js'
import { isLoopback, parseIpRanges } from './addresses.js'
import { invalidEventStoreUrlMessage, findPrefixProblem, parseEventStoreUrl, type EventStoreSettings } from './event-store-url.js'
import { expandHomeDirectory } from './raw-values.js'
import type { SettingsReader } from './settings-reader.js'

/**
 * The minimum prefix length of a trusted proxy's IP range, based on the largest private networks (10.0.0.0/8 and fc00::/7). A wider range
 * would include clients, who could then spoof their IP address.
 */
const minProxyPrefixLength = { ipv4: 8, ipv6: 7 }

/** Reads `API_KEYS_FILE`, `OIDC_*`, `METRICS_SCOPE`, `DOCS_SCOPE`, `EVENTS_KEY_IN_QUERY`, and `TRUSTED_PROXIES`. */
export const readAccessSettings = ({ string, path, secret, url, choice, ipRanges, report }: SettingsReader) => {
  const apiKeysFile = path('API_KEYS_FILE')
  // The issuer must match the `iss` claim exactly, so it is not normalized.
  const issuer = string('OIDC_ISSUER')
  const audience = string('OIDC_AUDIENCE')
  const issuerUrl = url('OIDC_ISSUER')
  if (issuerUrl && issuerUrl.protocol !== 'https:' && !isLoopback(issuerUrl)) {
    report('OIDC_ISSUER', 'must start with https://, because signing keys are fetched from it. http:// is allowed only for localhost')
  }
  if (issuer === undefined && audience !== undefined) {
    report('OIDC_ISSUER', 'is required with OIDC_AUDIENCE')
  }
  if (issuer !== undefined && audience === undefined) {
    report('OIDC_AUDIENCE', 'is required with OIDC_ISSUER')
  }
  const permissionsClaim = string('OIDC_PERMISSIONS_CLAIM')
  if (permissionsClaim !== undefined && issuer === undefined) {
    report('OIDC_PERMISSIONS_CLAIM', 'requires OIDC_ISSUER to be set too')
  }
  if (permissionsClaim !== undefined && /[\s,]/.test(permissionsClaim)) {
    report('OIDC_PERMISSIONS_CLAIM', 'must name one claim, such as roles or realm_access.roles')
  }
  const clientId = string('OIDC_CLIENT_ID')
  const clientSecret = secret('OIDC_CLIENT_SECRET')
  const clientScope = string('OIDC_SCOPE') ?? 'rooms:read rooms:command events:read audit:read admin'
  if (clientId !== undefined && issuer === undefined) {
    report('OIDC_CLIENT_ID', 'requires OIDC_ISSUER to be set too')
  }
  if (clientId === undefined && clientSecret !== undefined) {
    report('OIDC_CLIENT_ID', 'is required with OIDC_CLIENT_SECRET')
  }
  if (apiKeysFile === undefined && issuer === undefined) {
    report('API_KEYS_FILE', 'is required unless OIDC_ISSUER is set. Without either, no client can authenticate')
  }
  return {
    apiKeysFile,
    oidc: issuer !== undefined && audience !== undefined ? { issuer, audience, permissionsClaim } : undefined,
    /** The service's client registration at the issuer. If undefined, the console does not offer single sign-on. */
    oidcClient: clientId === undefined ? undefined : { id: clientId, secret: clientSecret, scope: clientScope },
    /** The scope that `/metrics` requires. If undefined, the endpoint is public. */
    metricsScope: choice<Scope | ''>('METRICS_SCOPE', '', ['', ...scopes]) || undefined,
    /** The scope that `/docs` requires. If undefined, the endpoint is public. */
    docsScope: choice<Scope | ''>('DOCS_SCOPE', '', ['', ...scopes.filter((scope) => scope !== 'metrics:read')]) || undefined,
    /** The proxies whose `X-Forwarded-*` headers are trusted. If undefined, none are. */
    trustedProxies: ipRanges('TRUSTED_PROXIES', minProxyPrefixLength),
    /** Whether the event stream endpoint accepts a credential in the query string. */
    keysInQuery: choice('EVENTS_KEY_IN_QUERY', '', ['', 'allow']) === 'allow',
  }
}

/** Reads the `AUDIT_*` variables, which configure signed checkpoints. */
export const readAuditSettings = (reader: SettingsReader, defaultKeyFile: string) => {
  const { path, resolvePath, secret, string, integer, report } = reader
  const sink = secret('AUDIT_CHECKPOINT_SINK')
  const isUrl = sink !== undefined && /^[a-z][a-z\d+.-]*:\/\//i.test(sink)
  const isS3 = isUrl && /^s3:\/\/[a-z\d][a-z\d.-]*(\/[^?#]*)?$/i.test(sink)
  if (isUrl && !isS3 && URL.parse(sink)?.protocol !== 'https:') {
    report('AUDIT_CHECKPOINT_SINK', 'must be a directory or an https:// URL, or have the form s3://BUCKET/PREFIX')
  }
  return {
    signingKeyFile: path('AUDIT_SIGNING_KEY_FILE') ?? defaultKeyFile,
    /** Where signed checkpoints are published: a directory, an HTTPS URL, or an S3 bucket. */
    checkpointSink: sink === undefined || isUrl ? sink : resolvePath('AUDIT_CHECKPOINT_SINK', sink),
    /** True if the sink is the volume that docker-compose.production.yml falls back to, which is beside the ledger. */
    isSinkInLocalVolume: string('CONTAINER_SINK_SOURCE') === 'checkpoints' && sink !== undefined && !isUrl,
    s3: readS3Settings(reader, isS3),
    checkpointIntervalMs: integer('AUDIT_CHECKPOINT_INTERVAL_MS', 60_000, 100, 86_400_000),
  }
}

/** Reads the `AUDIT_S3_*` variables. Returns undefined unless the sink is a bucket. */
const readS3Settings = ({ string, secret, url, report }: SettingsReader, isS3: boolean) => {
  const endpoint = url('AUDIT_S3_ENDPOINT')
  const region = string('AUDIT_S3_REGION') ?? 'us-east-1'
  const readCredential = (variable: string): string => {
    const value = secret(variable) ?? ''
    if (isS3 && !/^[ -~]+$/.test(value)) {
      report(variable, 'is required with an s3:// AUDIT_CHECKPOINT_SINK, as one line of ASCII text')
    }
    return value
  }
  const accessKeyId = readCredential('AUDIT_S3_ACCESS_KEY_ID')
  const secretAccessKey = readCredential('AUDIT_S3_SECRET_ACCESS_KEY')
  if (endpoint?.protocol === 'http:' && !isLoopback(endpoint)) {
    report('AUDIT_S3_ENDPOINT', 'must start with https://. Plain HTTP is allowed only for localhost')
  }
  if (!/^[\w-]+$/.test(region)) {
    report('AUDIT_S3_REGION', 'must be the name of a region, such as ap-singapore')
  }
  if (isS3 && string('AUDIT_S3_ENDPOINT') === undefined) {
    report('AUDIT_S3_ENDPOINT', 'is required with an s3:// AUDIT_CHECKPOINT_SINK. Example: https://cos.ap-singapore.myqcloud.com')
  }
  return isS3 && endpoint ? { endpoint: endpoint.href, region, accessKeyId, secretAccessKey } : undefined
}

/** Reads `LEDGER_ORIGIN`, `PUBLIC_URL`, and `CORS_ORIGINS`. */
export const readOriginSettings = ({ string, list, url, report }: SettingsReader, sdkAppId: number) => {
  const ledgerOrigin = (string('LEDGER_ORIGIN') ?? 'room-ledger.local/{sdkAppId}').replaceAll('{sdkAppId}', String(sdkAppId))
  // The origin is used as the key name in signed checkpoints, and key names cannot contain whitespace or a plus sign.
  if (/[\s+\p{Cc}]|:\/\//u.test(ledgerOrigin)) {
    report('LEDGER_ORIGIN', 'must be a URL without https://, whitespace, or +, such as ledger.example.org/rooms')
  }
  const corsOrigins = list('CORS_ORIGINS')
  if (!corsOrigins.every((origin) => /^https?:/.test(origin) && URL.parse(origin)?.origin === origin)) {
    report('CORS_ORIGINS', 'must be a comma-separated list of origins without a path, such as https://dashboard.example.org')
  }
  return {
    /** The ledger's name in its checkpoints. It has the form of a URL without a scheme. */
    ledgerOrigin,
    /** The URL at which clients reach the service, without a trailing slash. If undefined, it is derived from each request. */
    publicUrl: url('PUBLIC_URL')?.href.replace(/\/+$/, ''),
    corsOrigins,
  }
}

/** In sandbox mode, webhooks may point to localhost, so that users can try them out during local development. */
const loopbackTargets = ['localhost', '127.0.0.0/8', '::1']

/** Reads `DELIVERY_ALLOW`, which lists host names, IP addresses, and CIDR ranges. */
export const readDeliveryAllowlist = ({ list, report }: SettingsReader, isSandbox: boolean) => {
  const entries = [...list('DELIVERY_ALLOW').map((entry) => entry.toLowerCase()), ...(isSandbox ? loopbackTargets : [])]
  const isIpRange = (entry: string): boolean => /^[\d.]+(\/\d+)?$|:/.test(entry)
  const hosts = entries.filter((entry) => !isIpRange(entry))
  const networks = parseIpRanges(entries.filter(isIpRange))
  if (!networks || !hosts.every((host) => /^[\w-]+(\.[\w-]+)*$/.test(host))) {
    report('DELIVERY_ALLOW', 'must be a comma-separated list of hosts and networks without a port, such as hooks.internal or 10.0.0.0/8')
  }
  return { hosts: new Set(hosts), networks: networks ?? new BlockList() }
}

export const readEventStoreSettings: typeof readEventStoreUrl = (reader, dataDir, sandboxMode) => {
  const store = readEventStoreUrl(reader, dataDir, sandboxMode)
  const prefix = reader.string('EVENT_STORE_PREFIX')
  if (prefix === undefined) {
    return store
  }
  const problem = findPrefixProblem(store, prefix)
  if (problem !== undefined) {
    reader.report('EVENT_STORE_PREFIX', problem)
  }
  return store.kind === 'sqlite' ? store : { ...store, prefix }
}

/** Reads `EVENT_STORE_URL`. For EventStoreDB, it also checks the other settings that this store requires. */
const readEventStoreUrl = (
  { string, secret, resolvePath, report }: SettingsReader,
  dataDir: string,
  sandboxMode: 'allow' | 'beside' | undefined,
): EventStoreSettings => {
  const url = secret('EVENT_STORE_URL')
  const defaultPath = join(dataDir, 'room-ledger.db')
  if (url === undefined) {
    return { kind: 'sqlite', path: defaultPath }
  }
  const store = parseEventStoreUrl(url)
  if (!store) {
    report('EVENT_STORE_URL', invalidEventStoreUrlMessage)
    return { kind: 'eventstoredb', connectionString: url }
  }
  if (store.kind === 'sqlite') {
    return { kind: 'sqlite', path: resolvePath('EVENT_STORE_URL', store.path) ?? defaultPath }
  }
  if (sandboxMode === 'beside') {
    report(
      'EVENT_STORE_URL',
      'points to EventStoreDB, but no vendor is configured. Set LIVE_BASE_URL, or set SANDBOX=allow to use a sandbox',
    )
  } else if (string('AUDIT_SIGNING_KEY_FILE') === undefined) {
    report('AUDIT_SIGNING_KEY_FILE', 'is required with EventStoreDB, because all instances must sign with the same key')
  }
  // Expand `~` in the connection string's certificate file options, as in every other path.
  return { ...store, connectionString: store.connectionString.replace(/(?<=[?&]\w+File=)~\/[^&]*/gi, expandHomeDirectory) }
}
