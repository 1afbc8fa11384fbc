import { Mutex } from '#async'
import { isAccountValue } from '#formats'
import type { ParsedCallback } from '#live-engine'
import { toRoomStreamName } from '#room'
import { readFirstOwnEvent } from '#store'
import { findRepeatedCallbacks, type MatchConfirmer } from '../admission/erased-duplicates.js'
import type { CallbackReceipt } from '../admission/receipt.js'
import { listOwners } from '../on-air/participants.js'
import { RewriteJournal } from '../rewrite/rewrite-journal.js'
import { getDefaultMentionPolicy, type MentionPolicy } from '../rewrite/journal-entries.js'
import { isRoomIdValue, isTextValue } from '../stored-events/callback-body.js'
import { listEventFields } from '../stored-events/event-fields.js'
import { createWordListFinder } from '../stored-events/find-word.js'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { eraseLine, type AccountsOfLine } from './erase-line.js'
import { findErasedOwners } from './erased-owners.js'
import { ImportAliases } from './import-aliases.js'
import { ImportedErasures } from './imported-erasures.js'
import type { IncomingCallback } from './parse-callback.js'
import { RenamedRooms, type BroadcastMatch } from './renamed-rooms.js'
import { ReturnedAccounts } from './returned-accounts.js'
import { findKnownLines, getLineTime, listStorableLines, readValues, type ImportScreenDeps, type StorableLine } from './screen-import.js'

export interface ErasedAccounts {
  readonly accounts: readonly string[]
  /** Default: only the mentions of an ID that is unlikely to occur by chance are replaced. */
  readonly mentions?: MentionPolicy | undefined
}

/** What to record in place of a line, or why nothing is recorded. */
export type ErasedLine = { readonly callback: ParsedCallback } | { readonly receipt: CallbackReceipt } | { readonly why: string }

/** `inRoomId` has every account that occurs in the room ID, even by chance. */
type MatchedLine = StorableLine & AccountsOfLine & { readonly roomId: string }

const skipped = { receipt: { kind: 'duplicate', cause: 'erased' } } as const

const undecidedRoomHint =
  "the room ID contains an erased account, and no line shows whose room it is: import the room's create callback too, or pass --mentions replace or keep"

/** A later line of the same import can resolve this rejection. */
export const unmatchedBroadcastHint =
  'the line may belong to a broadcast that an erasure has renamed, and no line shows whose that is: list all erased accounts, and import the whole log, including the earlier and later callbacks that the ledger already has; if you lack them, declare the period as a gap'

const contestedLineHint =
  'the line fits an erased callback that seems to be about another account, so it may be new or erased: if its account was erased too, add it to the list; otherwise, the ledger lacks this callback'

const getOccurredAt = ({ candidate }: StorableLine): string => String(candidate.metadata['occurredAt'] ?? '')

const hasAppearance = ({ write, candidate }: StorableLine): boolean =>
  write.kind === 'fact' && listEventFields(candidate).some(({ kind }) => kind === 'appearance')

const isSkipped = (line: ErasedLine | undefined): boolean => line !== undefined && 'receipt' in line && line.receipt.cause === 'erased'

const hasAccounts = ({ named, inText, inRoomId }: AccountsOfLine): boolean => named.length + inText.length + inRoomId.length > 0

/**
 * Groups the lines so that a create is never beside another line of its room. After a new create, the repeated lines of a renamed room would
 * pass for those of another room with a similar ID.
 */
const separateCreates = (lines: readonly MatchedLine[]): Iterable<MatchedLine[]> => {
  const createCounts = new Map<string, number>()
  const countCreate = (roomId: string): number => createCounts.set(roomId, (createCounts.get(roomId) ?? 0) + 1).get(roomId)!
  return Map.groupBy(lines, ({ candidate, roomId }) => (candidate.type === 'RoomCreated' ? countCreate(roomId) : 0)).values()
}

/** Takes erased accounts out of imported lines. Dropping such a line would falsify the figures of the other people in it. */
export class ImportEraser {
  private readonly mutex = new Mutex()
  private readonly aliases: ImportAliases
  private readonly imported: ImportedErasures
  private readonly returned: ReturnedAccounts
  private readonly renamed: RenamedRooms

  constructor(private readonly deps: ImportScreenDeps) {
    const journal = new RewriteJournal(deps.store, deps.now)
    this.aliases = new ImportAliases(journal)
    this.imported = new ImportedErasures(deps.store, journal)
    this.returned = new ReturnedAccounts(deps.store, journal, (account) => this.aliases.find(account))
    this.renamed = new RenamedRooms(deps.store, deps.ledger, (alias) => this.aliases.findAccount(alias))
  }

  /**
   * Returns an entry for each line that must not be recorded as it is.
   * @throws StoreUnavailableError
   */
  erase(lines: readonly IncomingCallback[], erased: ErasedAccounts): Promise<ReadonlyMap<IncomingCallback, ErasedLine>> {
    return this.mutex.runExclusive(async () => {
      const findAccounts = createWordListFinder(erased.accounts)
      const results = new Map<IncomingCallback, ErasedLine>()
      const matches: MatchedLine[] = []
      for (const match of erased.accounts.length === 0 ? [] : lines.flatMap((line) => this.match(line, erased, findAccounts))) {
        const [storable] = listStorableLines(this.deps, [match.line])
        if (storable) {
          matches.push({ ...storable, ...match })
        } else if (this.deps.parse(match.line).kind === 'ignored') {
          // An invalid member callback would be quarantined, although it has no write of its own.
          results.set(match.line, skipped)
        }
      }
      const learn: MatchConfirmer = (stored, reported) => this.aliases.learn(stored, reported, findAccounts)
      for (const group of separateCreates(matches)) {
        for (const [line, receipt] of await findKnownLines(this.deps, group, learn)) {
          results.set(line, { receipt })
        }
        await this.skipImported(() => group, learn, results)
      }
      // An earlier import may have had a longer list.
      const matchedLines = new Set(matches.map(({ line }) => line))
      const listOtherLines = () =>
        listStorableLines(
          this.deps,
          lines.filter((line) => !matchedLines.has(line)),
        )
      await this.skipImported(listOtherLines, (stored, reported) => !this.aliases.belongsToAnother(stored, reported), results)
      if (this.aliases.hasAny()) {
        await this.rejectContested(matches, listOtherLines(), findAccounts, results)
      }

      const oldMatches = await this.withoutReturnedAccounts(matches, erased, results)
      await this.eraseNewLines(oldMatches, erased.mentions, findAccounts, results)
      if (erased.accounts.length > 0) {
        await this.eraseTextOfOwnRooms(lines, erased, findAccounts, results)
      }
      if (results.values().some((result) => 'callback' in result)) {
        await this.imported.markStart()
      }
      return results
    })
  }

  private match(line: IncomingCallback, { mentions }: ErasedAccounts, findAccounts: (texts: readonly string[]) => readonly string[]) {
    const values = readValues(line)
    const [accountValues, texts, roomIds] = [isAccountValue, isTextValue, isRoomIdValue].map((isOfKind) =>
      values.filter(isOfKind).map(({ text }) => text),
    )
    const named = findAccounts(accountValues!).filter((account) => accountValues!.some((value) => isAccountOrItsBot(value, account)))
    const inText = findAccounts(texts!).filter(
      (account) => (mentions ?? getDefaultMentionPolicy(account)) === 'replace' || named.includes(account),
    )
    const inRoomId = findAccounts(roomIds!)
    return [{ line, named, inText, inRoomId, roomId: roomIds![0] ?? '' }].filter(hasAccounts)
  }

  /** Adds the lines that an earlier import has recorded under an alias to `results`. */
  private async skipImported(
    listLines: () => readonly StorableLine[],
    confirmMatch: MatchConfirmer,
    results: Map<IncomingCallback, ErasedLine>,
  ): Promise<void> {
    const imported = await this.imported.load()
    if (!imported) {
      return
    }
    const lines = listLines().filter(({ line }) => !results.has(line))
    const search = { ...this.deps, find: async () => imported, startPositions: new Map(), confirmMatch }
    for (const group of Map.groupBy(lines, ({ candidate }) => candidate.stream).values()) {
      const candidates = group.map(({ candidate }) => candidate)
      const repeated = await findRepeatedCallbacks(search, candidates)
      for (const { line } of group.filter(({ candidate }) => repeated.has(candidate))) {
        results.set(line, skipped)
      }
    }
  }

  /**
   * Rejects the lines that would be skipped only as repeats of another account's events, as when two hosts did the same at the same moment.
   * Skipping such a line could lose a bystander's callback, and recording it could bring back an erased account that the list lacks.
   */
  private async rejectContested(
    matches: readonly StorableLine[],
    otherLines: readonly StorableLine[],
    findAccounts: (texts: readonly string[]) => readonly string[],
    results: Map<IncomingCallback, ErasedLine>,
  ): Promise<void> {
    const isContested: MatchConfirmer = (stored, reported) => this.aliases.isContested(stored, reported, findAccounts)
    const isUncontested: MatchConfirmer = (stored, reported) => !isContested(stored, reported)
    // The admission check has yet to see the other lines, and it knows no aliases.
    const uncheckedLines = otherLines.filter(({ line }) => !results.has(line))
    const receipts = await findKnownLines(this.deps, uncheckedLines, isContested)
    const skippedLines = [...matches, ...otherLines].filter(
      ({ line }) => isSkipped(results.get(line)) || receipts.get(line)?.cause === 'erased',
    )
    const knownLines = await findKnownLines(this.deps, skippedLines, isUncontested)
    const importedLines = new Map<IncomingCallback, ErasedLine>()
    await this.skipImported(() => skippedLines, isUncontested, importedLines)
    for (const { line } of skippedLines) {
      if (!knownLines.has(line) && !importedLines.has(line)) {
        results.set(line, { why: contestedLineHint })
      }
    }
  }

  /** Leaves each line only the accounts that had not come back by its time. */
  private async withoutReturnedAccounts(
    lines: readonly MatchedLine[],
    { accounts }: ErasedAccounts,
    known: ReadonlyMap<IncomingCallback, ErasedLine>,
  ): Promise<readonly MatchedLine[]> {
    if (lines.every(({ line }) => known.has(line))) {
      return lines
    }
    const hasReturned = await this.returned.load(accounts, Math.max(...lines.map(getLineTime)))
    return lines
      .map((line) => {
        const time = getLineTime(line)
        const isErased = (account: string): boolean => !hasReturned({ account, time })
        return {
          ...line,
          named: line.named.filter(isErased),
          inText: line.inText.filter(isErased),
          inRoomId: line.inRoomId.filter(isErased),
        }
      })
      .filter(hasAccounts)
  }

  /** Adds the lines that have no result yet to `results`. All lines of a broadcast must end up in one room. */
  private async eraseNewLines(
    matches: readonly MatchedLine[],
    mentions: MentionPolicy | undefined,
    findAccounts: (texts: readonly string[]) => readonly string[],
    results: Map<IncomingCallback, ErasedLine>,
  ): Promise<void> {
    const matchBroadcast = this.renamed.createMatcher(findAccounts)
    for (const [roomId, roomLines] of Map.groupBy(matches, (match) => match.roomId)) {
      const { findRenaming, isInRecordedRoom } = await this.decideRenaming(roomId, roomLines, mentions)
      const newLines = roomLines.filter(({ line }) => !results.has(line))
      // The ledger does not have a broadcast that this batch begins, so no other room may claim its later lines.
      let isInNewBroadcast = false
      for (const match of newLines.toSorted((a, b) => getOccurredAt(a).localeCompare(getOccurredAt(b)))) {
        const { line, write, candidate } = match
        const mayBeRenamed = match.inRoomId.length > 0 && !isInRecordedRoom(match) && (write.kind === 'fact' || write.kind === 'on-air')
        const broadcast: BroadcastMatch = mayBeRenamed
          ? await matchBroadcast({ roomId, accounts: match.inRoomId, time: getOccurredAt(match) })
          : 'none'
        isInNewBroadcast &&= candidate.type !== 'RoomCreated'
        if (broadcast === 'unmatched' && !isInNewBroadcast) {
          results.set(line, { why: unmatchedBroadcastHint })
          continue
        }
        const aliases = typeof broadcast === 'string' ? undefined : broadcast
        const inRoomId = aliases ? [...aliases.keys()] : findRenaming(match)
        if (inRoomId === undefined) {
          results.set(line, { why: undecidedRoomHint })
          continue
        }
        if (write.kind === 'fact') {
          isInNewBroadcast = !aliases && candidate.type !== 'RoomDestroyed'
        }
        if (hasAccounts({ ...match, inRoomId })) {
          results.set(line, await this.eraseNew(match, { ...match, inRoomId }, aliases))
        }
      }
    }
  }

  /**
   * Applies an erasure's rules for the account's own rooms, which also cover lines that do not name it: a mention needs no choice, and a
   * broadcast without another owner loses its name, cover, and notice.
   */
  private async eraseTextOfOwnRooms(
    lines: readonly IncomingCallback[],
    erased: ErasedAccounts,
    findAccounts: (texts: readonly string[]) => readonly string[],
    results: Map<IncomingCallback, ErasedLine>,
  ): Promise<void> {
    const newLines = lines.flatMap((line) => {
      const result = results.get(line) ?? { callback: this.deps.parse(line) }
      return 'callback' in result ? listStorableLines({ ...this.deps, parse: () => result.callback }, [line]) : []
    })
    const withText = newLines.map((storable): MatchedLine => {
      const values = readValues(storable.line)
      const inText = erased.mentions === 'keep' ? [] : findAccounts(values.filter(isTextValue).map(({ text }) => text))
      const roomId = String(storable.candidate.data['roomId'] ?? values.find(isRoomIdValue)?.text ?? '')
      return { ...storable, named: [], inText, inRoomId: [], roomId }
    })
    const mentioning = await this.withoutReturnedAccounts(withText.filter(hasAccounts), erased, new Map())
    const mentionsByLine = new Map(mentioning.map(({ line, inText }) => [line, inText]))
    const changes: (MatchedLine & { readonly isOfSoleOwner: boolean })[] = []
    for (const [roomId, roomLines] of Map.groupBy(withText, (match) => match.roomId)) {
      const affected = roomLines.filter((match) => mentionsByLine.has(match.line) || hasAppearance(match))
      if (roomId === '' || affected.length === 0) {
        continue
      }
      const { aliases, soleOwnerEventIds } = await findErasedOwners(this.deps.ledger, roomId, roomLines)
      // An alias that no line has explained may be the account's.
      const hasOwnedRoom = (account: string): boolean => aliases.some((alias) => (this.aliases.findAccount(alias) ?? account) === account)
      for (const match of affected) {
        const inText = (mentionsByLine.get(match.line) ?? []).filter(hasOwnedRoom)
        const isOfSoleOwner = soleOwnerEventIds.has(match.candidate.id) && hasAppearance(match)
        if (inText.length > 0 || isOfSoleOwner) {
          changes.push({ ...match, inText, isOfSoleOwner })
        }
      }
    }
    // A changed line gets a new ID, so the append would no longer recognize a duplicate.
    const knownLines = await findKnownLines(
      this.deps,
      changes.filter(({ line }) => !results.has(line)),
    )
    for (const change of changes) {
      const receipt = knownLines.get(change.line)
      results.set(change.line, receipt ? { receipt } : await this.eraseNew(change, change))
    }
  }

  /** `findRenaming` lists the accounts to replace in a line's room ID, or returns undefined if that would be a guess. */
  private async decideRenaming(roomId: string, lines: readonly MatchedLine[], mentions: MentionPolicy | undefined) {
    const accounts = [...new Set(lines.flatMap(({ inRoomId }) => inRoomId))]
    const firstEvent = accounts.length === 0 ? undefined : await readFirstOwnEvent(this.deps.store, toRoomStreamName(roomId))
    const isInRecordedRoom = ({ candidate }: MatchedLine): boolean =>
      firstEvent !== undefined && String(firstEvent.metadata['occurredAt'] ?? '') <= String(candidate.metadata['occurredAt'])
    const newLines = lines.filter((line) => !isInRecordedRoom(line))
    const owners = listOwners(newLines.flatMap(({ write }) => (write.kind === 'fact' ? write.fact.fact : [])))
    const isRenamedAfter = (account: string): boolean => {
      // A number of any length can be the ID of somebody else's room.
      const policy = mentions ?? (/^\d+$/.test(account) ? 'keep' : getDefaultMentionPolicy(account))
      const isOwnRoom =
        owners.length > 0
          ? owners.some((owner) => isAccountOrItsBot(owner, account))
          : newLines.some(({ named }) => named.includes(account))
      return isOwnRoom || (!firstEvent && policy === 'replace')
    }
    const renaming = this.aliases.renamedRooms.get(roomId) ?? accounts.filter(isRenamedAfter)
    if (renaming.length > 0 && owners.length > 0) {
      this.aliases.renamedRooms.set(roomId, renaming)
    }
    const isUndecided = mentions === undefined && !firstEvent && owners.length === 0 && accounts.length > 0 && renaming.length === 0
    const findRenaming = (line: MatchedLine): readonly string[] | undefined => {
      const replaced = isInRecordedRoom(line) ? [] : renaming.filter((account) => line.inRoomId.includes(account))
      return isUndecided ? undefined : replaced
    }
    return { findRenaming, isInRecordedRoom }
  }

  /** @param aliasesOfRoom The aliases that the line's broadcast already has. */
  private async eraseNew(line: StorableLine, accounts: AccountsOfLine, aliasesOfRoom?: ReadonlyMap<string, string>): Promise<ErasedLine> {
    // A kept or quarantined callback is only its body, and no figure depends on it.
    if (line.write.kind !== 'fact' && line.write.kind !== 'on-air') {
      return skipped
    }
    const aliases = new Map<string, string>()
    for (const account of new Set([...accounts.named, ...accounts.inText, ...accounts.inRoomId])) {
      aliases.set(account, aliasesOfRoom?.get(account) ?? (await this.aliases.get(account)))
    }
    return { callback: eraseLine(line, accounts, aliases) }
  }
}
