import { join } from 'node:path'
import { type Environment, isKubernetesVariable } from './environment.js'
import {
  readAccessSettings,
  readAuditSettings,
  readDeliveryAllowlist,
  readOriginSettings,
  readEventStoreSettings,
} from './setting-groups.js'
import { readLiveSettings, readSandboxMode } from './live-settings.js'
import { createSettingsReader } from './settings-reader.js'
import { type SettingProblem, SettingsError } from './settings-error.js'

/** Prefixes of this service's settings. `EVENTSTORE_…` belongs to the server, except the one name that it does not have. */
const ours = /^\W*(LIVE_|AUDIT_|EVENT_|EVENTS_|EVENTSTORE_URL$)/i

/** Variables that are set, look like settings, and are none: each with the one that is probably meant. */
const unknownVariables = (env: Environment, known: ReadonlySet<string>): readonly SettingProblem[] =>
  Object.keys(env)
    .filter((name) => ours.test(name) && !known.has(name) && !isKubernetesVariable(name) && env[name]?.trim())
    .map((variable) => {
      const meant = nearest(variable, [...known])
      return { variable, message: `is not known${meant === undefined ? '' : `: is ${meant} meant?`}` }
    })

const nearest = (name: string, known: readonly string[]): string | undefined => {
  const [best] = known.map((other) => ({ other, likeness: likeness(name, other) })).toSorted((a, b) => b.likeness - a.likeness)
  return best && best.likeness > 0.6 ? best.other : undefined
}

/** Dice's coefficient: the share of neighbouring letters that two names have in common, from 0 to 1. */
const likeness = (a: string, b: string): number => {
  const [one, other] = [pairsOf(a), pairsOf(b)]
  return (2 * [...one].filter((pair) => other.has(pair)).length) / (one.size + other.size)
}

const pairsOf = (name: string): Set<string> => {
  const letters = name.toUpperCase().replaceAll(/[^A-Z\d]/g, '')
  return new Set(Array.from(letters, (letter, i) => letter + (letters[i + 1] ?? '')))
}

const levels = ['fatal', 'error', 'warn', 'info', 'debug', 'trace', 'silent']

/**
 * Reads and checks every variable of docs/reference/settings.md, and freezes what comes out.
 *
 * A vendor must be named. To use a stand-in, start it and name it in `env` first (see `namesVendor`).
 * @throws SettingsError naming each variable that is missing or unusable.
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
 * Like `loadSettings`, for callers that check more and then report all problems at once.
 * @returns the settings with defaults in the place of what cannot be used, what is wrong, and the names of all variables
 */
export const readSettings = (env: Environment) => {
  const reader = createSettingsReader(env)
  const { problems, known, text, integer, decimal, choice, url } = reader
  const dataDir = text('DATA_DIR') ?? 'data'
  const sandbox = readSandboxMode(reader)
  const live = readLiveSettings(reader, sandbox !== undefined)
  const settings = {
    host: text('HOST') ?? '127.0.0.1',
    port: integer('PORT', 3000, 0, 65535),
    eventStore: readEventStoreSettings(reader, dataDir, sandbox),
    dataDir,
    /** The vendor is a stand-in: its rooms are not real, and its secrets may be public. */
    sandbox: sandbox !== undefined,
    live,
    confirmationTimeoutMs: integer('CONFIRMATION_TIMEOUT_MS', 30_000, 100, 86_400_000),
    ...readAccessSettings(reader),
    requireReason: choice('REQUIRE_REASON', 'false', ['true', 'false']) === 'true',
    audit: readAuditSettings(reader, join(dataDir, 'audit-key.pem')),
    /** Private hosts and networks that webhooks may be at. */
    deliveryAllow: readDeliveryAllowlist(reader, sandbox !== undefined),
    logLevel: choice('LOG_LEVEL', 'info', levels),
    /** A collector that takes OTLP over HTTP; undefined = no traces. */
    tracesEndpoint: url('OTEL_EXPORTER_OTLP_ENDPOINT')?.href,
    ...readOriginSettings(reader, live.sdkAppId),
    /** Days after which rooms that have ended are emptied; 0: never. */
    retentionDays: integer('RETENTION_DAYS', 0, 1, 36_500),
    /** Look-ups a second for drift; 0 = off. */
    reconcileRate: decimal('RECONCILE_RATE', 1, 0, 200),
  }
  return { settings: freeze(settings), problems: [...problems, ...unknownVariables(env, known)], known }
}

/** The settings, read and checked once at start; nothing else reads the environment. */
export type Settings = Readonly<ReturnType<typeof readSettings>['settings']>

/** Plain objects and lists, all the way down; an instance of a class is left as it is. */
const freeze = <Value>(value: Value): Value => {
  if (Array.isArray(value) || (typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype)) {
    Object.values(value).forEach((part) => freeze(part))
    Object.freeze(value)
  }
  return value
}
