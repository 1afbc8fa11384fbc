import { findTimeWarning, type TimeWarning } from '#live-engine'
import { isPlausibleTime } from '#room'
import { parseImportLine } from './import-line.js'
import type { ImportTracker } from './import-tracker.js'
import type { CallbackReceiver } from './receive-callbacks.js'

/** The result of importing one line. */
export type ImportResult =
  /** `erased` means that the line was skipped, because it repeats an erased event. */
  | {
      readonly result: 'recorded' | 'duplicate' | 'ignored' | 'kept' | 'erased'
      readonly timeWarning?: TimeWarning
      /** Set if the line was ignored, because retention has emptied its period. */
      readonly expired?: true
    }
  /** `why` explains why the callback was not recognized, or why the line cannot be imported. */
  | { readonly result: 'quarantined' | 'rejected'; readonly why: string }

/**
 * Imports past callbacks through the same pipeline that handles live callbacks.
 * @param now returns the current time in RFC 3339 format
 * @returns a function that imports JSON lines and resolves to one result per line once all are stored. `lineNumbers` gives each line's
 *   position in its file (default: 1, 2, …). Identical before-hooks can be told apart only by their line numbers. `importedBy` is
 *   the caller's credential ID, which the offline command does not have.
 */
export const createCallbackImporter =
  ({ receiveAll }: CallbackReceiver, { runImport }: ImportTracker, now: () => string, sdkAppId: number) =>
  async (
    lines: readonly string[],
    lineNumbers?: readonly number[],
    importedBy = 'room-ledger import',
  ): Promise<readonly ImportResult[]> => {
    const time = now()
    const parsedLines = lines.map((line) => parseImportLine(line, time, sdkAppId))
    const callbacks = parsedLines.flatMap((line, index) => {
      if ('why' in line) {
        return []
      }
      const lineNumber = lineNumbers?.[index] ?? index + 1
      return [{ ...line, importedBy, occurrence: `line ${lineNumber} ${line.receivedAt ?? ''}` }]
    })
    const receipts = (await runImport(() => receiveAll(callbacks))).values()
    return parsedLines.map((line) => {
      if ('why' in line) {
        return { result: 'rejected', why: line.why }
      }
      const receipt = receipts.next().value!
      if (receipt.kind === 'refused') {
        return { result: 'rejected', why: `body is ${receipt.why}` }
      }
      if (receipt.cause === 'erased') {
        return { result: 'erased' }
      }
      if (receipt.cause === 'expired' && receipt.kind === 'ignored') {
        return { result: 'ignored', expired: true }
      }
      const timeWarning = receipt.kind === 'recorded' ? findTimeWarning(line, time, isPlausibleTime) : undefined
      if (timeWarning) {
        return { result: 'recorded', timeWarning }
      }
      return receipt.kind === 'quarantined' ? { result: 'quarantined', why: receipt.why } : { result: receipt.kind }
    })
  }
export type CallbackImporter = ReturnType<typeof createCallbackImporter>
