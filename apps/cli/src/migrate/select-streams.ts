import { projectionStreamPrefixes } from '#ledger'
import { isLedgerStream, restoreProgressStream } from '#ledger/open'
import type { EventStoreSettings } from '#platform/settings'
import { getStreamPrefix } from '#store'

export type StreamSelector = (stream: string) => boolean

/** The target regenerates these streams, and a projection fails if anything else writes to them. */
export const isProjectionOutput: StreamSelector = (stream) => projectionStreamPrefixes.some((prefix) => getStreamPrefix(stream) === prefix)

const belongsToPrefixedLedger: StreamSelector = (stream) => {
  const name = /^[a-z\d]{1,32}\.(.+)$/s.exec(stream)?.[1]
  return name !== undefined && (isLedgerStream(name) || isProjectionOutput(name) || name === 'writeCheck' || name === restoreProgressStream)
}

/**
 * Decides which of the source's streams to copy. Without a prefix, a source on EventStoreDB shows the whole server. Other ledgers then stay
 * behind, and so do other applications if the target has a prefix.
 */
export const selectStreamsToCopy = (from: EventStoreSettings, to: EventStoreSettings): StreamSelector => {
  if (from.kind === 'sqlite' || from.prefix !== undefined) {
    return () => true
  }
  return to.kind === 'eventstoredb' && to.prefix !== undefined ? isLedgerStream : (stream) => !belongsToPrefixedLedger(stream)
}
