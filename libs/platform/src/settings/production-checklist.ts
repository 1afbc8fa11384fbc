import { relative } from 'node:path'
import type { Settings } from './load-settings.js'

export interface ChecklistItem {
  /** A stable name, such as `callbacks-signed`. */
  readonly id: string
  readonly ok: boolean
  /** Why the item matters, or how to fix it. */
  readonly detail?: string
}

/** The result of one check. Its detail is shown only if the check fails, unless `alwaysIncludeDetail` is set. */
type Check = readonly [ok: boolean, detail: string, alwaysIncludeDetail?: true]

/**
 * Checks the settings against the recommendations in docs/how-to/go-to-production.md. No item prevents startup, because an operator may
 * have a good reason to skip any of them.
 */
export const buildProductionChecklist = (settings: Settings): readonly ChecklistItem[] => {
  const { live, audit, eventStore, host, ledgerOrigin, publicUrl, trustedProxies, requireReason, metricsScope, dataDir } = settings
  const connectionString = eventStore.kind === 'eventstoredb' ? eventStore.connectionString : ''
  const isLocal = /^(localhost|127\.[\d.]+|::1)$/.test(host)
  const checks: Readonly<Record<string, Check>> = {
    'real-vendor': [!settings.sandbox, 'LIVE_BASE_URL points to a sandbox instead of the vendor, so the rooms are not real'],
    'api-keys': [
      settings.apiKeysFile !== undefined || settings.oidc !== undefined,
      'API_KEYS_FILE is not set, so clients do not have their own API keys',
    ],
    'ledger-origin': [
      !ledgerOrigin.startsWith('room-ledger.local/'),
      'LEDGER_ORIGIN is the default, so checkpoints do not have a unique name. Set it before the first start, because it cannot be changed later',
    ],
    'checkpoint-sink': [
      audit.checkpointSink !== undefined,
      'AUDIT_CHECKPOINT_SINK is not set, so anyone who can restore or alter the store can alter its checkpoints too. Set it to a location that they cannot write to',
    ],
    'signing-key-apart': [
      relative(dataDir, audit.signingKeyFile).startsWith('..'),
      `AUDIT_SIGNING_KEY_FILE: keep a copy of ${audit.signingKeyFile} in a safe place. Without it, this ledger cannot sign new checkpoints`,
      true,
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
      live.callbackAllowedIps !== undefined,
      "LIVE_CALLBACK_ALLOWED_IPS is not set, so callbacks are accepted from any IP address, not only the vendor's",
    ],
    'public-url-https': [
      publicUrl?.startsWith('https://') === true,
      'PUBLIC_URL is not an https:// URL, so requests and their API keys can be read in transit',
    ],
    'trusted-proxies': [
      trustedProxies !== undefined,
      'TRUSTED_PROXIES is not set, so all clients behind your TLS proxy appear to have the same IP address',
    ],
    'metrics-closed': [
      isLocal || metricsScope !== undefined,
      'METRICS_SCOPE is not set, so anyone who can reach the service can read its metrics',
    ],
    'store-password': [
      !/:changeit@/.test(connectionString),
      'EVENT_STORE_URL uses the default EventStoreDB password. Change it on the server and in the URL',
    ],
    'store-tls': [
      !/[?&]tls=false\b/i.test(connectionString),
      'EVENT_STORE_URL has tls=false, so anyone on the network path can read and alter the ledger',
    ],
  }
  return Object.entries(checks).map(([id, [ok, detail, alwaysIncludeDetail]]) =>
    ok && !alwaysIncludeDetail ? { id, ok } : { id, ok, detail },
  )
}
