import { isDeepStrictEqual } from 'node:util'
import { yieldIfBusy } from '#async'
import { isAuditedStream } from '#audit'
import { getRoomIdOfStream, onAirStreamPrefix } from '#room'
import { StoreUnavailableError, type EventStore, type RecordedEvent } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import type { LegalHoldSubject } from '../legal-holds/hold-records.js'
import {
  getDefaultMentionPolicy,
  isDistinctive,
  type ErasureCounts,
  type ErasureSubject,
  type MentionCounts,
  type MentionPolicy,
} from '../rewrite/journal-entries.js'
import { accessLogStream, merkleTreeStreams } from '../common/streams.js'
import { findSeatBlockers, type ErasureBlocker } from './active-rooms.js'
import { findLaterReports, listRemovedTexts } from './later-reports.js'
import { openErasableStream } from './erasable-stream.js'
import { createEraser, type Mention } from './eraser.js'
import { getErasureId } from '../rewrite/erasure-recorder.js'
import {
  addScanSlice,
  createEmptyScan,
  scanLogSlice,
  sortStreamsForErasure,
  isDeliveryProgressStream,
  type AccountScan,
  type ScanSubject,
} from './find-account.js'
import { createTaskRunner, type TaskRunner } from '../rewrite/task-runner.js'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { createWordReplacer } from '../stored-events/replace-word.js'
import { renameStream } from './rules/room-references.js'
import { readLastVisibleEvent } from '../stored-events/stream-pages.js'

const maxListedMentions = 100
/** The alias used while planning an erasure. It cannot collide with a real alias, because real aliases start at `erased:1`. */
const placeholderAlias = 'erased:0'

export interface MentionList {
  readonly total: number
  /** The first 100. */
  readonly items: readonly Mention[]
}

const createMentionList = () => {
  const list = { total: 0, items: [] as Mention[] }
  const add = (mention: Mention): void => {
    list.total += 1
    if (list.items.length < maxListedMentions) {
      list.items.push(mention)
    }
  }
  return { list, add }
}

/** Describes what an erasure would do. */
export interface ErasurePlan extends ErasureCounts {
  readonly mentions: MentionCounts
  /** The first 100 mentions of the account ID in text fields. */
  readonly mentionItems: readonly Mention[]
  /** The mentions that may be about someone else, unless the request has a choice. The plan then keeps all mentions. */
  readonly undecidedMentions?: MentionList | undefined
  /**
   * The rooms that prevent the erasure, such as an active room that the account owns. The next callback or reconciliation check for such a
   * room would store the account ID again, and reveal who is behind the alias.
   */
  readonly blockers: readonly ErasureBlocker[]
  /** The legal holds that cover an event which would change. */
  readonly holdIds: readonly string[]
  readonly heldRoomIds: readonly string[]
  /** The number of active rooms whose current text would change. */
  readonly activeRoomsChanged: number
  /** The holds that were checked. */
  readonly holdMatcher: HoldMatcher
  /** The streams that would be renamed, each with its last revision before it was analyzed. */
  readonly renamedStreams: ReadonlyMap<string, number | undefined>
  readonly scan: AccountScan
}

/** `erasureId` and `alias` are set if the erasure has begun. The events that it has already changed are then part of the plan. */
type PlanSubject = ErasureSubject & ScanSubject & { readonly alias?: string }

interface PlanOptions {
  readonly earlierScan?: AccountScan | undefined
  /** Default: the active holds. */
  readonly holdMatcher?: HoldMatcher
  /** Called with each event that would change. */
  readonly onEvent?: (event: RecordedEvent) => void
}

type LogTaskRunner = TaskRunner<{ scanLogSlice: typeof scanLogSlice }>

export interface ErasurePlannerDeps {
  readonly store: EventStore
  readonly runLogTask?: LogTaskRunner
  /** A seat blocks an erasure only if this is true. Otherwise, the ledger would never learn that the seat is free. */
  readonly recordsOnAir?: boolean
  readonly shutdownSignal?: AbortSignal
  /** Default: the system's clock. */
  readonly now?: () => string
}

/** Applies the rules of an erasure without writing anything. Every method can throw StoreUnavailableError. */
export class ErasurePlanner {
  readonly #store: EventStore
  readonly #runLogTask: LogTaskRunner
  readonly #recordsOnAir: boolean
  readonly #shutdownSignal: AbortSignal | undefined
  readonly #now: () => string

  constructor({
    store,
    runLogTask = createTaskRunner(store, { scanLogSlice }),
    recordsOnAir = false,
    shutdownSignal,
    now = () => new Date().toISOString(),
  }: ErasurePlannerDeps) {
    this.#now = now
    this.#store = store
    this.#recordsOnAir = recordsOnAir
    this.#runLogTask = runLogTask
    this.#shutdownSignal = shutdownSignal
  }

  /** @param scan An earlier result to extend, so that only newer events are searched. */
  async scan({ account, erasureId }: ScanSubject, scan = createEmptyScan()): Promise<AccountScan> {
    for (;;) {
      this.#throwIfStopping()
      const { slice, isLast } = await this.#runLogTask('scanLogSlice', { account, erasureId, after: scan.position })
      addScanSlice(scan, slice)
      if (isLast) {
        await this.#store.syncRewrites()
        return scan
      }
    }
  }

  async plan(subject: PlanSubject, options: PlanOptions = {}): Promise<ErasurePlan> {
    const { plan, foreignMentions } = await this.#planWithPolicy(subject, subject.mentions ?? 'replace', options)
    if (subject.mentions !== undefined || foreignMentions.total === 0) {
      return plan
    }
    // A coincidence must not bring another room's hold or blocker into the plan.
    const certain = await this.#planWithPolicy(subject, 'keep', { ...options, earlierScan: plan.scan })
    return { ...certain.plan, undecidedMentions: foreignMentions }
  }

  async #planWithPolicy(subject: PlanSubject, policy: MentionPolicy, options: PlanOptions) {
    const { account, erasureId = '', alias = placeholderAlias } = subject
    const scan = await this.scan(subject, options.earlierScan)
    const holdMatcher = options.holdMatcher ?? (await HoldMatcher.load(this.#store))
    const [allMentions, foreignMentions] = [createMentionList(), createMentionList()]
    let currentStream = ''
    const onMention = (mention: Mention): void => {
      allMentions.add(mention)
      const isCertain = mention.roomId === null ? isDistinctive(account) : eraser.isOwnRoom(mention.roomId)
      if (!isCertain && currentStream !== accessLogStream) {
        foreignMentions.add(mention)
      }
    }
    const eraser = createEraser({
      erasureId,
      account,
      alias,
      mentions: policy,
      onMention,
      referencedIds: scan.referencedIds,
      requesterNames: scan.requesterNames,
      isDryRun: true,
    })

    const blockersByRoom = new Map<string, readonly ErasureBlocker[]>()
    const renamedStreams = new Map<string, number | undefined>()
    const holdIds = new Set<string>()
    const heldRoomIds = new Set<string | undefined>()
    let activeRoomsChanged = 0
    let events = 0
    for (const stream of sortStreamsForErasure(scan.streams).filter((name) => !isDeliveryProgressStream(name))) {
      currentStream = stream
      const lastEvent = await readLastVisibleEvent(this.#store, stream)
      const erasable = await openErasableStream(this.#store, stream, { eraser, scan, findsBlockers: true })
      if (erasable.newName !== stream) {
        renamedStreams.set(stream, lastEvent?.revision)
      }
      const roomId = getRoomIdOfStream(stream)
      const removedTexts = new Set<string>()
      for await (const page of erasable.readPages()) {
        this.#throwIfStopping()
        for (const replacement of erasable.roomOutline.length > 0 ? page.replacements : []) {
          listRemovedTexts(replacement).forEach((text) => removedTexts.add(text))
        }
        const changed = [
          ...page.replacements.map(({ before }) => before),
          ...page.events.filter((event) => getErasureId(event) === erasureId),
        ]
        // Count only the events that the Merkle tree covers. The other streams contain the service's internal bookkeeping.
        for (const event of isAuditedStream(merkleTreeStreams, stream) ? changed : []) {
          events += 1
          options.onEvent?.(event)
          for (const holdId of await holdMatcher.findForEvent(event)) {
            holdIds.add(holdId)
            heldRoomIds.add(roomId)
          }
        }
        if (roomId !== undefined && changed.length > 0 && !blockersByRoom.has(roomId)) {
          blockersByRoom.set(roomId, erasable.blockers)
        }
      }
      if (erasable.roomOutline.length > 0 && blockersByRoom.has(roomId!)) {
        const later = await findLaterReports(roomId!, erasable.roomOutline, { eraser, removedTexts, now: this.#now() })
        activeRoomsChanged += Number(later.showsRemovedText)
        blockersByRoom.set(roomId!, erasable.blockers.length > 0 ? erasable.blockers : later.blockers)
      }
      if (this.#recordsOnAir && stream.startsWith(onAirStreamPrefix) && blockersByRoom.get(roomId!)?.length === 0) {
        blockersByRoom.set(roomId!, await findSeatBlockers(this.#store, roomId!, account))
      }
    }
    const { total, items: mentionItems } = allMentions.list
    const mentions = { total, kept: policy === 'keep' ? total : 0 }
    const blockers = [...blockersByRoom.values()].flat()
    const plan: ErasurePlan = {
      rooms: blockersByRoom.size,
      events,
      mentions,
      mentionItems,
      blockers,
      holdIds: [...holdIds],
      heldRoomIds: [...heldRoomIds].filter((roomId) => roomId !== undefined),
      activeRoomsChanged,
      holdMatcher,
      renamedStreams,
      scan,
    }
    return { plan, foreignMentions: foreignMentions.list }
  }

  /** Plans again if the holds have changed, if a room names the account in a new event, or if a room that would be renamed has one. */
  async refresh(subject: ErasureSubject, plan: ErasurePlan): Promise<ErasurePlan> {
    const holdMatcher = await HoldMatcher.load(this.#store)
    let isCurrent = isDeepStrictEqual(holdMatcher.holds, plan.holdMatcher.holds)
    const newMatches = await this.scan(subject, createEmptyScan(plan.scan.position))
    isCurrent &&= !newMatches.streams.values().some((stream) => getRoomIdOfStream(stream) !== undefined)
    for (const [stream, revision] of plan.renamedStreams) {
      await yieldIfBusy()
      isCurrent &&= (await readLastVisibleEvent(this.#store, stream))?.revision === revision
    }
    return isCurrent ? plan : this.plan(subject, { earlierScan: plan.scan, holdMatcher })
  }

  /** Returns the current IDs of the events that an erasure of the account would change. Nobody can be asked about mentions here. */
  async listEventIds(account: string): Promise<ReadonlySet<string>> {
    const holdMatcher = new HoldMatcher(this.#store, [])
    const eventIds = new Set<string>()
    const onEvent = ({ id }: RecordedEvent): void => void eventIds.add(id)
    const { plan, foreignMentions } = await this.#planWithPolicy({ account }, 'replace', { holdMatcher, onEvent })
    if (foreignMentions.total > 0 && !isDistinctive(account)) {
      eventIds.clear()
      await this.#planWithPolicy({ account }, 'keep', { holdMatcher, onEvent, earlierScan: plan.scan })
    }
    return eventIds
  }

  /** Returns true if an erasure that has begun changes, or has changed, an event that a hold on this subject would cover. */
  async affects(erasure: PlanSubject & { readonly alias: string }, { roomId, account, scope }: LegalHoldSubject): Promise<boolean> {
    if (isAccountOrItsBot(account, erasure.account)) {
      return true
    }
    const replaceAccount = createWordReplacer(erasure.account, erasure.alias)
    const subjects = roomId === undefined ? [{ account, scope }] : [{ roomId }, { roomId: replaceAccount(roomId).text }]
    const holdMatcher = new HoldMatcher(
      this.#store,
      subjects.map((subject) => ({ holdId: 'requested', ...subject })),
    )
    // The erasure may rename a room after the scan has passed it, so look under both names.
    const earlierScan = await this.scan(erasure)
    for (const stream of Array.from(earlierScan.streams)) {
      earlierScan.streams.add(renameStream(stream, (id) => replaceAccount(id).text))
    }
    const { mentions = getDefaultMentionPolicy(erasure.account) } = erasure
    return (await this.plan({ ...erasure, mentions }, { earlierScan, holdMatcher })).holdIds.length > 0
  }

  #throwIfStopping(): void {
    if (this.#shutdownSignal?.aborted) {
      throw new StoreUnavailableError('The service is shutting down')
    }
  }
}

export const toCounts = ({ rooms, events, activeRoomsChanged }: ErasureCounts): ErasureCounts =>
  activeRoomsChanged ? { rooms, events, activeRoomsChanged } : { rooms, events }

export type HoldRejection = { readonly refused: 'legal-hold'; readonly holdIds: readonly string[]; readonly roomIds: readonly string[] }
export type PlanRejection =
  | HoldRejection
  | { readonly refused: 'account-in-use'; readonly roomIds: readonly string[] }
  | { readonly refused: 'mentions-undecided'; readonly mentions: MentionList }

export const findRejection = ({ holdIds, heldRoomIds, blockers, undecidedMentions }: ErasurePlan): PlanRejection | undefined => {
  if (holdIds.length > 0) {
    return { refused: 'legal-hold', holdIds, roomIds: heldRoomIds }
  }
  const roomIds = [...new Set(blockers.flatMap(({ roomId }) => roomId ?? []))]
  if (roomIds.length > 0) {
    return { refused: 'account-in-use', roomIds }
  }
  return undecidedMentions && { refused: 'mentions-undecided', mentions: undecidedMentions }
}
