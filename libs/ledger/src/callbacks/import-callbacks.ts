import { findTimeWarning, type TimeWarning } from '#live-engine'
import { isPlausibleTime } from '#room'
import type { MentionPolicy } from '../rewrite/journal-entries.js'
import { parseImportLine } from './import-line.js'
import type { ImportTracker } from './import-tracker.js'
import type { CallbackReceiver } from './receive-callbacks.js'

/** The result of importing one line. */
export type ImportResult =
  /** `erased` means that the line was skipped, because it repeats an erased event, or has an account in `erased` and changes no figure. */
  | {
      readonly result: 'recorded' | 'duplicate' | 'ignored' | 'kept' | 'erased'
      readonly timeWarning?: TimeWarning
      /** Set if the line was ignored, because retention has emptied its period. */
      readonly expired?: true
      /** How many values of a recorded line had the wrong type, and were left out of its event. */
      readonly omittedValues?: number
    }
  /** `why` explains why the callback was not recognized, or why the line cannot be imported. */
  | { readonly result: 'quarantined' | 'rejected'; readonly why: string }

export interface ImportOptions {
  /** Each line's position in its file. Identical before-hooks can be told apart only by their line numbers. Default: 1, 2, … */
  readonly lineNumbers?: readonly number[] | undefined
  /** The accounts that have been erased. Without this list, new lines from before an erasure are rejected. It is never stored. */
  readonly erased?: readonly string[] | undefined
  /** What to do with those accounts in other people's room IDs and text. */
  readonly mentions?: MentionPolicy | undefined
  /** The caller's credential ID, which the offline command does not have. */
  readonly importedBy?: string | undefined
}

export const erasedListHint =
  'the line may be older than an erasure, so it could name an erased account: list the erased accounts with --erased FILE, or in the field erased of the request'

/**
 * Imports past callbacks through the same pipeline that handles live callbacks.
 * @param now returns the current time in RFC 3339 format
 * @returns a function that imports JSON lines and resolves to one result per line once all are stored
 */
export const createCallbackImporter =
  (
    { parse, receiveAll, findNewLinesBeforeErasure, importEraser }: CallbackReceiver,
    { runImport }: ImportTracker,
    now: () => string,
    sdkAppId: number,
  ) =>
  async (
    lines: readonly string[],
    { lineNumbers, erased, mentions, importedBy = 'room-ledger import' }: ImportOptions = {},
  ): Promise<readonly ImportResult[]> => {
    const time = now()
    const parsedLines = lines.map((text, index) => {
      const line = parseImportLine(text, time, sdkAppId)
      const lineNumber = lineNumbers?.[index] ?? index + 1
      return 'why' in line ? line : { ...line, importedBy, occurrence: `line ${lineNumber} ${line.receivedAt ?? ''}` }
    })
    const callbacks = parsedLines.flatMap((line) => ('why' in line ? [] : [line]))
    const erasedLines = await importEraser.erase(callbacks, { accounts: erased ?? [], mentions })
    const withheld = erased ? undefined : await findNewLinesBeforeErasure(callbacks.filter((line) => !erasedLines.has(line)))
    const outcomes = new Map(
      callbacks.map((line) => [line, withheld?.has(line) ? { why: erasedListHint } : (erasedLines.get(line) ?? { callback: parse(line) })]),
    )
    const toRecord = [...outcomes.values()].flatMap((outcome) => ('callback' in outcome ? [outcome.callback] : []))
    const receipts = (await runImport(() => receiveAll(toRecord))).values()
    return parsedLines.map((line) => {
      if ('why' in line) {
        return { result: 'rejected', why: line.why }
      }
      const outcome = outcomes.get(line)!
      if ('why' in outcome) {
        return { result: 'rejected', why: outcome.why }
      }
      const receipt = 'receipt' in outcome ? { ...outcome.receipt, omittedValues: 0 } : receipts.next().value!
      if (receipt.kind === 'refused') {
        return { result: 'rejected', why: `body is ${receipt.why}` }
      }
      if (receipt.cause === 'erased') {
        return { result: 'erased' }
      }
      if (receipt.cause === 'expired' && receipt.kind === 'ignored') {
        return { result: 'ignored', expired: true }
      }
      if (receipt.kind === 'recorded') {
        const timeWarning = findTimeWarning(line, time, isPlausibleTime)
        const { omittedValues } = receipt
        return { result: 'recorded', ...(timeWarning && { timeWarning }), ...(omittedValues > 0 && { omittedValues }) }
      }
      return receipt.kind === 'quarantined' ? { result: 'quarantined', why: receipt.why } : { result: receipt.kind }
    })
  }
export type CallbackImporter = ReturnType<typeof createCallbackImporter>
