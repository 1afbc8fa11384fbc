import { basename, isAbsolute, relative } from 'node:path'
import type { Settings } from './load-settings.js'

export interface ChecklistItem {
  /** A stable name, such as `callbacks-signed`. */
  readonly id: string
  readonly ok: boolean
  /** True if a failed item is a problem to fix now. Other failed items are recommendations, which an operator may decide against. */
  readonly isUrgent?: boolean
  /** Why the item matters, or how to fix it. */
  readonly detail?: string
}

/** The result of one check. Its detail is shown only if the check fails. */
type Check = readonly [ok: boolean, detail: string]

/** An IP address reserved for documentation (RFC 5737). An allowlist that contains it is assumed to be a catch-all, such as 0.0.0.0/0. */
const documentationAddress = '203.0.113.1'

const isInside = (directory: string, path: string): boolean => {
  const relativePath = relative(directory, path)
  return !/^\.\.($|[/\\])/.test(relativePath) && !isAbsolute(relativePath)
}

/** Completes the phrase "AUDIT_CHECKPOINT_SINK is", unless the sink is apart from the ledger. */
const findSinkWeakness = ({ audit: { checkpointSink, isSinkInLocalVolume }, dataDir }: Settings): string | undefined => {
  if (checkpointSink === undefined) {
    return 'not set'
  }
  if (isSinkInLocalVolume) {
    return 'a Docker volume beside the ledger'
  }
  return !/^(https|s3):/i.test(checkpointSink) && isInside(dataDir, checkpointSink) ? 'inside DATA_DIR' : undefined
}

/**
 * Checks the settings against the recommendations in docs/how-to/go-to-production.md. A failed item never prevents startup, because an
 * operator may have a good reason to skip it. An item is omitted if it does not apply, or if it cannot be checked from the settings.
 */
export const buildProductionChecklist = (settings: Settings): readonly ChecklistItem[] => {
  const { live, audit, eventStore, host, ledgerOrigin, publicUrl, trustedProxies, requireReason, metricsScope, dataDir } = settings
  const connectionString = eventStore.kind === 'eventstoredb' ? eventStore.connectionString : ''
  const isLocal = /^(localhost|127\.[\d.]+|::1)$/.test(host)
  const isHttps = publicUrl?.startsWith('https://') === true
  const isBehindProxy = publicUrl !== undefined || trustedProxies !== undefined
  const hasStoreTls = !/[?&]tls=false\b/i.test(connectionString)
  const hasStorePassword = /^[^:]+:\/\/[^/?]*@/.test(connectionString)
  const hasDefaultPassword = connectionString.includes(':changeit@')
  const sinkWeakness = findSinkWeakness(settings)
  const allowsAnySender = live.callbackAllowedIps?.check(documentationAddress) ?? true
  /** Whether each checklist item applies to this deployment. Items that are not listed here always apply. */
  const appliesById: Readonly<Record<string, boolean>> = {
    // Show this item only if the service uses the sandbox's key file, which has a single key. With any other file, there is no way to tell
    // whether clients share a key.
    'api-keys': basename(settings.apiKeysFile ?? '') === 'sandbox-api-keys.json',
    'callback-probe': publicUrl !== undefined,
    'metrics-closed': !isLocal || isBehindProxy || metricsScope !== undefined,
    // Without TLS, the driver does not send the password. In that case, this item applies only if the URL contains the default password.
    'store-password': hasStorePassword && (hasStoreTls || hasDefaultPassword),
    'oidc-permissions': settings.oidcClient?.scope.split(/\s+/).some((scope) => /(^|\/)admin$/.test(scope)) ?? false,
    'store-tls': eventStore.kind === 'eventstoredb',
  }
  const checks: Readonly<Record<string, Check>> = {
    'real-vendor': [!settings.sandbox, 'LIVE_BASE_URL points to a sandbox instead of the vendor, so the rooms are not real'],
    'api-keys': [false, 'API_KEYS_FILE is not set, so clients do not have their own API keys'],
    'oidc-permissions': [
      !['scope', 'scp'].includes(settings.oidc?.permissionsClaim ?? ''),
      'OIDC_PERMISSIONS_CLAIM names the requested scopes, and console sign-in requests admin. A provider that grants requested scopes makes every user an admin. Set it to the claim that has the assigned roles',
    ],
    'ledger-origin': [
      !ledgerOrigin.startsWith('room-ledger.local/'),
      'LEDGER_ORIGIN still has its default value, so checkpoints do not uniquely identify this ledger. Set it before you start the service for the first time, because it cannot be changed later',
    ],
    'checkpoint-sink': [
      sinkWeakness === undefined,
      `AUDIT_CHECKPOINT_SINK is ${sinkWeakness}, so anyone who can restore or alter the store can alter its checkpoints too. Set it to a location that those users cannot write to`,
    ],
    'signing-key-apart': [
      !isInside(dataDir, audit.signingKeyFile),
      `AUDIT_SIGNING_KEY_FILE: keep a copy of ${audit.signingKeyFile} in a safe place. Without it, this ledger cannot sign new checkpoints. To complete this step, move the key out of DATA_DIR and set this variable to its new path`,
    ],
    'reason-required': [
      requireReason,
      'REQUIRE_REASON is false, so commands without a reason are accepted. Auditors usually expect a reason',
    ],
    'callbacks-signed': [
      live.callbackTokens.length > 0,
      'LIVE_CALLBACK_TOKEN is not set, so callbacks are unsigned and anyone who finds the URL can forge them',
    ],
    'callback-path-secret': [
      live.callbackPathSecret !== undefined,
      'LIVE_CALLBACK_PATH_SECRET is not set, so anyone who obtains a callback signature can reuse it for up to a minute',
    ],
    'callback-senders': [
      !allowsAnySender,
      `LIVE_CALLBACK_ALLOWED_IPS is ${live.callbackAllowedIps ? 'too wide' : 'not set'}, so callbacks are accepted from any IP address, not only the vendor's`,
    ],
    'callback-probe': [
      live.callbackProbe,
      'LIVE_CALLBACK_PROBE is false, so a stopped proxy or an expired certificate can look like a quiet period. Set it to true',
    ],
    'public-url-https': [
      isHttps,
      'PUBLIC_URL is not an https:// URL, so requests and their API keys can be read in transit. LIVE_CALLBACK_PROBE also needs the public URL',
    ],
    'trusted-proxies': [
      trustedProxies !== undefined,
      'TRUSTED_PROXIES is not set, so all clients behind your TLS proxy appear to have the same IP address',
    ],
    'metrics-closed': [
      metricsScope !== undefined,
      'METRICS_SCOPE is not set, so anyone who can reach the service can read its metrics, unless your proxy blocks /metrics',
    ],
    'store-password': [
      !hasDefaultPassword,
      'EVENT_STORE_URL uses the default EventStoreDB password. Change it on the server and in the URL',
    ],
    'store-tls': [hasStoreTls, 'EVENT_STORE_URL has tls=false, so anyone on the network path can read and alter the ledger'],
  }
  return Object.entries(checks)
    .filter(([id]) => appliesById[id] ?? true)
    .map(([id, [ok, detail]]) => (ok ? { id, ok } : { id, ok, detail }))
}
