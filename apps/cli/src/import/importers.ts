import { createCallbackImporter, createImportTracker, type ImportOptions, type ImportResult } from '#ledger'
import { loadSettings, isVendorConfigured, describeEventStore, type Environment } from '#platform/settings'
import { retryRequest } from '../common/retry.js'
import { UserError } from '../common/run-command.js'
import type { ServiceClient } from '../common/service-client.js'
import { withSandboxDefaults } from '../common/settings.js'
import { createLocalReceiver } from '../common/local-receiver.js'
import { openLocalLedger } from '../common/stores.js'

type ErasureOptions = Pick<ImportOptions, 'erased' | 'mentions'>

export interface Importer {
  /** The ledger's URL or file, without secrets. */
  readonly target: string
  /**
   * Returns the ID of the ledger's first event, which is used to detect that the ledger has been replaced. Returns undefined if the ledger
   * is empty or the importer cannot read it.
   */
  readFirstEventId(): Promise<string | undefined>
  /** The maximum size of a batch, as a line count and a character count. */
  readonly batch: { readonly count: number; readonly size: number }
  /**
   * Imports the lines and, once all are on disk, returns their results in the same order.
   * @throws UserError
   */
  importLines(lines: readonly string[], lineNumbers: readonly number[]): Promise<readonly ImportResult[]>
  close(): Promise<void>
}

/** Fills in the authentication settings so that validation passes. They are never used, because an import serves no requests. */
const withoutAccessChecks = (env: Environment): Environment => ({
  ...env,
  API_KEYS_FILE: env['API_KEYS_FILE'] || 'not read',
  LIVE_CALLBACK_UNSIGNED: env['LIVE_CALLBACK_TOKEN'] ? env['LIVE_CALLBACK_UNSIGNED'] : 'allow',
})

/**
 * Creates an importer that opens the configured ledger in this process.
 * @throws UserError, SettingsError
 */
export const createLocalImporter = async (env: Environment, { erased, mentions }: ErasureOptions = {}): Promise<Importer> => {
  const settings = loadSettings(isVendorConfigured(env) ? withoutAccessChecks(env) : withSandboxDefaults(env))
  const { store, ledger, now } = await openLocalLedger(
    settings,
    'To import through the running service, add --service URL and --key-file FILE.',
  )
  const receiver = createLocalReceiver(settings, { store, ledger, now })
  const importLines = createCallbackImporter(receiver, createImportTracker(store, now), now, settings.live.sdkAppId)
  return {
    // Large batches are faster, because many lines are written in one commit and each room is loaded only once.
    batch: { count: 10_000, size: 16_000_000 },
    target: describeEventStore(settings.eventStore),
    readFirstEventId: async () => (await Array.fromAsync(store.raw.readAll({ limit: 1 })))[0]?.id,
    importLines: (lines, lineNumbers) => importLines(lines, { lineNumbers, erased, mentions }),
    close: () => store.close(),
  }
}

/** The maximum size of one JSON-encoded line and the erased accounts. They must fit within the service's limit of 256 KiB per request. */
const maxRequestBytes = 250_000
const maxErasedBytes = 200_000
const timeoutMs = 60_000
/** The maximum number of attempts. With backoff, the retries last long enough for the service to restart. */
const maxAttempts = 10

/** Creates an importer that sends the lines to a running service. @throws UserError */
export const createRemoteImporter = ({ baseUrl, call }: ServiceClient, { erased, mentions }: ErasureOptions = {}): Importer => {
  const erasedBytes = erased ? Buffer.byteLength(JSON.stringify(erased)) : 0
  if (erasedBytes > maxErasedBytes) {
    throw new UserError(
      `Nothing was imported: the accounts of --erased have more than ${maxErasedBytes} bytes as JSON. Import without --service.`,
    )
  }
  const maxLineBytes = maxRequestBytes - erasedBytes
  const sendBatch = async (lines: readonly string[], lineNumbers: readonly number[]): Promise<readonly ImportResult[]> => {
    const body = JSON.stringify({ lines, lineNumbers, erased, mentions })
    const response = await retryRequest(
      () => call('/v1/callbacks/import', { method: 'POST', body, signal: AbortSignal.timeout(timeoutMs) }),
      (response) => (response instanceof Response ? undefined : response.retryAfterMs),
      maxAttempts,
    )
    if (!(response instanceof Response)) {
      throw new UserError(response.message)
    }
    return ((await response.json()) as { results: readonly ImportResult[] }).results
  }

  return {
    target: baseUrl,
    readFirstEventId: async () => undefined,
    batch: { count: 500, size: 120_000 - erasedBytes / 2 },
    importLines: async (lines, lineNumbers) => {
      const fits = lines.map((line) => Buffer.byteLength(JSON.stringify(line)) <= maxLineBytes)
      const sentLines = lines.filter((_, index) => fits[index])
      const sentLineNumbers = lineNumbers.filter((_, index) => fits[index])
      const results = (sentLines.length > 0 ? await sendBatch(sentLines, sentLineNumbers) : []).values()
      const why = `the line is more than ${maxLineBytes} bytes as JSON, which is too large for the service: import it without --service`
      return fits.map((lineFits) => (lineFits ? results.next().value! : { result: 'rejected', why }))
    },
    close: async () => undefined,
  }
}
