import { join } from 'node:path'
import { type Environment, isKubernetesVariable, isVariableSet, listInheritedSockets } from './environment.js'
import { readLiveSettings, readSandboxMode } from './live-settings.js'
import { readProxySettings } from './proxy-settings.js'
import {
  readAccessSettings,
  readAuditSettings,
  readDeliveryAllowlist,
  readEventStoreSettings,
  readOriginSettings,
} from './setting-groups.js'
import { type SettingProblem, SettingsError } from './settings-error.js'
import { createSettingsReader } from './settings-reader.js'

/**
 * Matches variable names that look like this service's settings. `EVENTSTORE_*` variables belong to the database server and are
 * ignored, except for `EVENTSTORE_URL`, which is a likely typo of `EVENT_STORE_URL`.
 */
const ownVariablePattern = /^\W*(LIVE_|AUDIT_|EVENT_|EVENTS_|EVENTSTORE_URL$)/i

/** Reports variables that look like settings but are unknown, and suggests the closest known name. */
const findUnknownVariables = (env: Environment, known: ReadonlySet<string>): readonly SettingProblem[] =>
  Object.keys(env)
    .filter((name) => ownVariablePattern.test(name) && !known.has(name) && !isKubernetesVariable(name) && isVariableSet(env, name))
    .map((variable) => {
      const suggestion = findClosestName(variable, [...known])
      return { variable, message: `is not a known setting${suggestion === undefined ? '' : `. Did you mean ${suggestion}?`}` }
    })

const findClosestName = (name: string, candidates: readonly string[]): string | undefined => {
  const [best] = candidates
    .map((candidate) => ({ candidate, similarity: calculateSimilarity(name, candidate) }))
    .toSorted((a, b) => b.similarity - a.similarity)
  return best && best.similarity > 0.6 ? best.candidate : undefined
}

/** Returns the Dice coefficient, from 0 to 1: the share of adjacent letter pairs that two names have in common. */
const calculateSimilarity = (a: string, b: string): number => {
  const bigramsA = toBigrams(a)
  const bigramsB = toBigrams(b)
  const sharedCount = [...bigramsA].filter((bigram) => bigramsB.has(bigram)).length
  return (2 * sharedCount) / (bigramsA.size + bigramsB.size)
}

const toBigrams = (name: string): Set<string> => {
  const letters = name.toUpperCase().replaceAll(/[^A-Z\d]/g, '')
  return new Set(Array.from(letters, (letter, index) => letter + (letters[index + 1] ?? '')))
}

const logLevels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']

/**
 * Reads and validates every variable in docs/reference/settings.md, and returns frozen settings.
 *
 * A vendor must be configured. To use the sandbox, start it and add its variables to `env` first (see `isVendorConfigured`).
 * @throws SettingsError that lists every missing or invalid variable.
 * @example loadSettings(withEnvFile(process.env, '.env'))
 */
export const loadSettings = (env: Environment): Settings => {
  const { settings, problems } = readSettings(env)
  if (problems.length > 0) {
    throw new SettingsError(problems)
  }
  return settings
}

/**
 * Works like `loadSettings` but does not throw, so that the caller can run more checks and report all problems at once.
 * @returns the settings with defaults in place of invalid values, the problems, and the names of all known variables.
 */
export const readSettings = (env: Environment) => {
  const reader = createSettingsReader(env)
  const { problems, known, string, path, integer, decimal, choice, url } = reader
  const dataDir = path('DATA_DIR') ?? 'data'
  const sandboxMode = readSandboxMode(reader)
  const isSandbox = sandboxMode !== undefined
  const proxy = readProxySettings(reader)
  const live = { ...readLiveSettings(reader, isSandbox), proxy }
  const [demoApiKey, ownKeysFile] = [string('DEMO_API_KEY'), string('ROOM_LEDGER_API_KEYS')]
  const settings = {
    host: string('HOST') ?? '127.0.0.1',
    port: integer('PORT', 3000, 0, 65535),
    /** If there are any, the service listens on these sockets instead of opening `host` and `port`. */
    inheritedSockets: listInheritedSockets(env),
    eventStore: readEventStoreSettings(reader, dataDir, sandboxMode),
    dataDir,
    /** Whether the vendor is simulated. If so, the rooms are not real, and the example secrets from the documentation are allowed. */
    sandbox: isSandbox,
    /** The public key with which `serve` creates the demo rooms in docker-compose.yml. Your own keys file does not have it. */
    demoApiKey: isSandbox && ownKeysFile === undefined ? demoApiKey : undefined,
    live,
    /** The proxy for outbound HTTP requests. */
    proxy,
    confirmationTimeoutMs: integer('CONFIRMATION_TIMEOUT_MS', 30_000, 100, 86_400_000),
    ...readAccessSettings(reader),
    requireReason: choice('REQUIRE_REASON', 'false', ['true', 'false']) === 'true',
    audit: readAuditSettings(reader, join(dataDir, 'audit-key.pem')),
    /** The private hosts and networks that webhooks may point to. */
    deliveryAllow: readDeliveryAllowlist(reader, isSandbox),
    logLevel: choice('LOG_LEVEL', 'info', logLevels),
    /** A collector that accepts OTLP over HTTP. If undefined, tracing is off. */
    tracesEndpoint: url('OTEL_EXPORTER_OTLP_ENDPOINT')?.href,
    ...readOriginSettings(reader, live.sdkAppId),
    /** The number of days after which a destroyed room's data is redacted. If it is 0, the data is retained forever. */
    retentionDays: integer('RETENTION_DAYS', 0, 1, 36_500),
    /**
     * What the retention period applies to. `rooms` covers destroyed rooms. `all` also covers stored callbacks, and the earlier broadcasts
     * of a room ID that is still in use.
     */
    retentionScope: choice('RETENTION_SCOPE', 'all', ['rooms', 'all']),
    isRetentionScopeSet: string('RETENTION_SCOPE') !== undefined,
    /** How many rooms per second the background drift scan compares with the vendor. 0 turns the scan off. */
    reconcileRate: decimal('RECONCILE_RATE', 1, 0, 200),
    /** Without an explicit rate, the service saves vendor calls: it checks a few rooms less often, and readiness checks add no call. */
    isReconcileRateSet: reader.string('RECONCILE_RATE') !== undefined,
  }
  return { settings: deepFreeze(settings), problems: [...problems, ...findUnknownVariables(env, known)], known }
}

/** The settings, which are read and validated once at startup. No other code reads the environment. */
export type Settings = Readonly<ReturnType<typeof readSettings>['settings']>

/** Freezes plain objects and arrays recursively. Class instances are left unchanged. */
const deepFreeze = <Value>(value: Value): Value => {
  if (Array.isArray(value) || (typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype)) {
    Object.values(value).forEach((child) => deepFreeze(child))
    Object.freeze(value)
  }
  return value
}
