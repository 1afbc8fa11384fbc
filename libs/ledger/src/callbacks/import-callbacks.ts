import { parseImportLine } from './import-line.js'
import type { ImportTracker } from './import-tracker.js'
import type { CallbackReceiver } from './receive-callbacks.js'

/** The result of a line. */
export type ImportResult =
  | { readonly result: 'recorded' | 'duplicate' | 'ignored' | 'kept' }
  /** Why the callback is not recognised, or why the line cannot be imported. */
  | { readonly result: 'quarantined' | 'rejected'; readonly why: string }

/**
 * Backfills callbacks, which take the same way as those that come live.
 * @param now RFC 3339
 * @returns takes lines (JSON) and gives the result of each, in their order, when all of them are on disk. `lineNumbers` has
 * the position of each line in its file (default: 1, 2, …), which is all that distinguishes identical before-hooks.
 */
export const createCallbackImporter =
  ({ receiveAll }: CallbackReceiver, { runImport: during }: ImportTracker, now: () => string) =>
  async (lines: readonly string[], lineNumbers?: readonly number[]): Promise<readonly ImportResult[]> => {
    const time = now()
    const read = lines.map((line) => parseImportLine(line, time))
    const sent = read.flatMap((line, index) => {
      if ('why' in line) {
        return []
      }
      const lineNumber = lineNumbers?.[index] ?? index + 1
      return [{ ...line, occurrence: `line ${lineNumber} ${line.receivedAt ?? ''}` }]
    })
    const receipts = (await during(() => receiveAll(sent))).values()
    return read.map((line) => {
      if ('why' in line) {
        return { result: 'rejected', why: line.why }
      }
      const receipt = receipts.next().value!
      if (receipt.kind === 'refused') {
        return { result: 'rejected', why: `body is ${receipt.why}` }
      }
      return receipt.kind === 'quarantined' ? { result: 'quarantined', why: receipt.why } : { result: receipt.kind }
    })
  }
export type CallbackImporter = ReturnType<typeof createCallbackImporter>
