import { createCallbackImporter, createCallbackReceiver, createImportTracker, type ImportResult } from '#ledger'
import { createCallbackReader } from '#live-engine'
import { loadSettings, isVendorConfigured, describeEventStore, type Environment } from '#platform/settings'
import { isPlausibleTime } from '#room'
import { retryRequest } from '../retry.js'
import { UserError } from '../run-command.js'
import type { ServiceClient } from '../service-client.js'
import { withSandboxDefaults } from '../settings.js'
import { openLocalLedger } from '../stores.js'

export interface Importer {
  /** The address of the ledger, without secrets. */
  readonly target: string
  /** The id of its first event, which distinguishes it from another at the same place. Undefined while it has none, or does not say. */
  readFirstEventId(): Promise<string | undefined>
  /** Lines that are given to it together, and their characters. */
  readonly batch: { readonly count: number; readonly size: number }
  /** @returns what became of each line, in their order, when all of them are on disk. @throws Refused */
  importLines(lines: readonly string[], lineNumbers: readonly number[]): Promise<readonly ImportResult[]>
  close(): Promise<void>
}

/** An import answers no client: the settings about who may call the service do not matter. */
const withoutAccess = (env: Environment): Environment => ({
  ...env,
  API_KEYS_FILE: env['API_KEYS_FILE'] || 'not read',
  LIVE_CALLBACK_UNSIGNED: env['LIVE_CALLBACK_TOKEN'] ? env['LIVE_CALLBACK_UNSIGNED'] : 'allow',
})

/** Imports into the ledger that the settings name. @throws Refused, SettingsError */
export const createLocalImporter = async (env: Environment): Promise<Importer> => {
  const settings = loadSettings(isVendorConfigured(env) ? withoutAccess(env) : withSandboxDefaults(env))
  const { sdkAppId, adminAccount, callbackKeep: keep } = settings.live
  const { store, ledger, now } = await openLocalLedger(settings, 'can import them: name it with --service URL and --key-file FILE.')
  const read = createCallbackReader({ sdkAppId, adminAccount, keep, isPlausible: isPlausibleTime })
  // When the service has read what is new, it finds the rooms to ask the vendor about by itself.
  const receiver = createCallbackReceiver({ ledger, store, now, sdkAppId, read, scheduleReconcile: () => undefined })
  return {
    // The lines of a batch share their commits, and each of their rooms is read once.
    batch: { count: 10_000, size: 16_000_000 },
    target: describeEventStore(settings.eventStore),
    readFirstEventId: async () => (await Array.fromAsync(store.readAll({ limit: 1 })))[0]?.id,
    importLines: createCallbackImporter(receiver, createImportTracker(store, now), now),
    close: () => store.close(),
  }
}

/** Bytes. The service takes 256 KiB a call; as JSON within JSON a line takes more than its length. */
const maxBytes = 250_000
const timeoutMs = 60_000
/** With the waits between them, long enough for a restart of the service. */
const tries = 10

export const createRemoteImporter = ({ address, call }: ServiceClient): Importer => {
  const send = async (lines: readonly string[], lineNumbers: readonly number[]): Promise<readonly ImportResult[]> => {
    const body = JSON.stringify({ lines, lineNumbers })
    const answer = await retryRequest(
      () => call('/v1/callbacks/import', { method: 'POST', body, signal: AbortSignal.timeout(timeoutMs) }),
      (answer) => (answer instanceof Response ? undefined : answer.retryAfterMs),
      tries,
    )
    if (!(answer instanceof Response)) {
      throw new UserError(answer.why)
    }
    return ((await answer.json()) as { results: readonly ImportResult[] }).results
  }

  return {
    target: address,
    readFirstEventId: async () => undefined,
    batch: { count: 500, size: 120_000 },
    importLines: async (lines, lineNumbers) => {
      const fits = lines.map((line) => Buffer.byteLength(JSON.stringify(line)) <= maxBytes)
      const sent = lines.filter((_, index) => fits[index])
      const sentNumbers = lineNumbers.filter((_, index) => fits[index])
      const results = (sent.length > 0 ? await send(sent, sentNumbers) : []).values()
      const why = `the line takes more than ${maxBytes} bytes as JSON, which no service takes: import it without --service`
      return fits.map((does) => (does ? results.next().value! : { result: 'rejected', why }))
    },
    close: async () => undefined,
  }
}
