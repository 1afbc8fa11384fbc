import { isDeepStrictEqual } from 'node:util'
import { yieldIfBusy } from '#async'
import { isAuditedStream } from '#audit'
import { getRoomIdOfStream, onAirStreamPrefix } from '#room'
import { StoreUnavailableError, type EventStore, type RecordedEvent } from '#store'
import { HoldMatcher } from '../legal-holds/hold-matcher.js'
import type { LegalHoldSubject } from '../legal-holds/hold-records.js'
import { getDefaultMentionPolicy, type ErasureCounts, type ErasureSubject, type MentionCounts } from '../rewrite/journal-entries.js'
import { merkleTreeStreams } from '../common/streams.js'
import { findSeatBlockers, listRemovedTexts, showsAnyText, type ErasureBlocker } from './active-rooms.js'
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

/** Describes what an erasure would do. */
export interface ErasurePlan extends ErasureCounts {
  readonly mentions: MentionCounts
  /** The first 100 mentions of the account ID in text fields. */
  readonly mentionItems: readonly Mention[]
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
}

/** Applies the rules of an erasure without writing anything. Every method can throw StoreUnavailableError. */
export class ErasurePlanner {
  readonly #store: EventStore
  readonly #runLogTask: LogTaskRunner
  readonly #recordsOnAir: boolean
  readonly #shutdownSignal: AbortSignal | undefined

  constructor({ store, runLogTask = createTaskRunner(store, { scanLogSlice }), recordsOnAir = false, shutdownSignal }: ErasurePlannerDeps) {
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
        await this.#store.syncRewrites?.()
        return scan
      }
    }
  }

  async plan(subject: PlanSubject, options: PlanOptions = {}): Promise<ErasurePlan> {
    const { account, mentions: policy = getDefaultMentionPolicy(account), erasureId = '', alias = placeholderAlias } = subject
    const scan = await this.scan(subject, options.earlierScan)
    const holdMatcher = options.holdMatcher ?? (await HoldMatcher.load(this.#store))
    const mentionItems: Mention[] = []
    let mentionCount = 0
    const onMention = (mention: Mention): void => {
      mentionCount += 1
      if (mentionItems.length < maxListedMentions) {
        mentionItems.push(mention)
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
      activeRoomsChanged += Number(await showsAnyText(erasable.roomOutline, removedTexts))
      if (this.#recordsOnAir && stream.startsWith(onAirStreamPrefix) && blockersByRoom.get(roomId!)?.length === 0) {
        blockersByRoom.set(roomId!, await findSeatBlockers(this.#store, roomId!, account))
      }
    }
    const mentions = { total: mentionCount, kept: policy === 'keep' ? mentionCount : 0 }
    const blockers = [...blockersByRoom.values()].flat()
    return {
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

  /** Returns the current IDs of the events that an erasure of the account would change. */
  async listEventIds(account: string): Promise<ReadonlySet<string>> {
    const eventIds = new Set<string>()
    await this.plan({ account }, { holdMatcher: new HoldMatcher(this.#store, []), onEvent: ({ id }) => eventIds.add(id) })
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
    return (await this.plan(erasure, { earlierScan, holdMatcher })).holdIds.length > 0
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
export type PlanRejection = HoldRejection | { readonly refused: 'account-in-use'; readonly roomIds: readonly string[] }

export const findRejection = ({ holdIds, heldRoomIds, blockers }: ErasurePlan): PlanRejection | undefined => {
  if (holdIds.length > 0) {
    return { refused: 'legal-hold', holdIds, roomIds: heldRoomIds }
  }
  const roomIds = [...new Set(blockers.flatMap(({ roomId }) => roomId ?? []))]
  return roomIds.length > 0 ? { refused: 'account-in-use', roomIds } : undefined
}
