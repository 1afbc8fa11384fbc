import { relative } from 'node:path'
import type { Settings } from './load-settings.js'

export interface ChecklistItem {
  /** A stable name, e.g. `callbacks-signed`. */
  readonly id: string
  readonly ok: boolean
  /** The remedy, or the reason. */
  readonly detail?: string
}

/** `always`: the detail is worth knowing however it stands. */
type Wanted = readonly [ok: boolean, detail: string, always?: true]

/**
 * Recommendations for a service with real rooms (docs/how-to/go-to-production.md). None keeps it from starting, and each can be a decision.
 */
export const buildProductionChecklist = (settings: Settings): readonly ChecklistItem[] => {
  const { live, audit, eventStore, host, ledgerOrigin, publicUrl, trustedProxies, requireReason, metricsScope, dataDir } = settings
  const server = eventStore.kind === 'eventstoredb' ? eventStore.connectionString : ''
  const isLocal = /^(localhost|127\.[\d.]+|::1)$/.test(host)
  const wanted: Readonly<Record<string, Wanted>> = {
    'real-vendor': [!settings.sandbox, 'LIVE_BASE_URL names no vendor: a sandbox stands in for it, and its rooms are made up'],
    'api-keys': [
      settings.apiKeysFile !== undefined || settings.oidc !== undefined,
      'API_KEYS_FILE is not set: no program has a key of its own',
    ],
    'ledger-origin': [
      !ledgerOrigin.startsWith('room-ledger.local/'),
      'LEDGER_ORIGIN is the default: checkpoints bear a name that others have too. Choose one of your own before the first start; later it stays as it is',
    ],
    'checkpoint-sink': [
      audit.checkpointSink !== undefined,
      'AUDIT_CHECKPOINT_SINK is not set: who can restore or alter the store can alter its checkpoints too. Name a place beyond their reach',
    ],
    'signing-key-apart': [
      relative(dataDir, audit.signingKeyFile).startsWith('..'),
      `AUDIT_SIGNING_KEY_FILE: keep a copy of ${audit.signingKeyFile} in a safe place: without it nothing more is signed in this ledger's name`,
      true,
    ],
    'reason-required': [requireReason, 'REQUIRE_REASON is false: commands without a reason are taken, and an auditor will ask for it'],
    'callbacks-signed': [
      live.callbackTokens.length > 0,
      'LIVE_CALLBACK_TOKEN is not set: callbacks are unsigned, and anyone who finds the address can send false facts',
    ],
    'callback-path-secret': [
      live.callbackPathSecret !== undefined,
      'LIVE_CALLBACK_PATH_SECRET is not set: a signature that leaked can be used for a minute',
    ],
    'callback-senders': [
      live.callbackAllowedIps !== undefined,
      "LIVE_CALLBACK_ALLOWED_IPS is not set: callbacks are taken from any address, not only from the vendor's",
    ],
    'public-url-https': [
      publicUrl?.startsWith('https://') === true,
      'PUBLIC_URL is no address with https://: what is sent to the service, keys included, can be read on the way',
    ],
    'trusted-proxies': [
      trustedProxies !== undefined,
      'TRUSTED_PROXIES is not set: behind a proxy, which TLS needs, all clients count as one',
    ],
    'metrics-closed': [
      isLocal || metricsScope !== undefined,
      'METRICS_SCOPE is not set: anybody who reaches the service can read its metrics',
    ],
    'store-password': [
      !/:changeit@/.test(server),
      'EVENT_STORE_URL has the password that EventStoreDB comes with: change it there and here',
    ],
    'store-tls': [!/[?&]tls=false\b/i.test(server), 'EVENT_STORE_URL has tls=false: anybody on the way can read and alter the ledger'],
  }
  return Object.entries(wanted).map(([id, [ok, detail, always]]) => (ok && !always ? { id, ok } : { id, ok, detail }))
}
