import { randomUUID } from 'node:crypto'
import { setImmediate as nextRound } from 'node:timers/promises'
import { KeyedMutex } from '#async'
import { bareEvent, createAppendOnce, type EventStore, type RecordedEvent, type Rewriting, type Rewritten } from '#store'
import { deniesRoom } from '#live-engine'
import type { FollowsLog } from '#index/derived'
import { foldRoom, isOpen, readRoomEvents, roomIdOf, roomPrefix, type Requester } from '#room'
import { deriveId, metadataOfAction, type Stamp } from '../envelope.js'
import { claimStreamOf, forgottenClaim } from '../operations/claim-key.js'
import { emittedPrefixes, erasuresStream } from '../streams.js'
import { withoutEarlierCursors } from './earlier-cursors.js'
import { createEraser, type Eraser } from './eraser.js'
import { createErasureRecord, erasureOf } from './record.js'

/** Names the account of an erasure that is under way, until nothing else does. */
export const pendingStream = 'erasing'
/** Milliseconds until a disk that was full, say, is tried again. */
const retryAfterMs = 60_000
/** Streams of consumers, webhooks and forwards: they name events by their ids. */
const keptPlaces = /^(feedConsumer|webhook|forward)-/
/** Events between two pauses, in which the process serves others. */
const batchSize = 200

export interface ErasuresParts {
  readonly store: EventStore
  readonly stamp: Stamp
  /** Files that are computed from the log and kept beside it. */
  readonly derived: readonly Pick<FollowsLog, 'rewrite' | 'rebuild' | 'compact'>[]
  /** Gives the feed's cursor of an event. */
  readonly cursors: () => Promise<(event: RecordedEvent) => string>
  /** Called after a rewriting: caches of the old events must be dropped. */
  readonly onRewritten: () => void
  /** Does the work while nothing writes down names of rooms that it has in memory. Default: nothing does. */
  readonly undisturbed?: (work: () => Promise<void>) => Promise<void>
  /** Removes the account from places outside the ledger. Called before the erasure is complete, possibly more than once. */
  readonly onErased?: (account: string) => Promise<void>
  /** Ends the retries in the background. */
  readonly stopping?: AbortSignal
  readonly log: (message: string) => void
}

export interface ErasureRequest {
  readonly account: string
  readonly reason: string
  readonly by: Requester
}

/** Rooms and events that named the account. */
export interface ErasureCounts {
  readonly rooms: number
  readonly events: number
}

/** An erasure, as it is known afterwards: it names nobody. */
export interface RecordedErasure extends ErasureCounts {
  readonly erasureId: string
  readonly status: 'running' | 'done'
  readonly reason: string
  readonly requestedBy: Requester
  readonly requestedAt: string
}

/** Written first, so that an erasure goes on after a crash. */
interface Pending extends ErasureRequest {
  readonly erasureId: string
  /** Of the event that says so: later events are not touched. */
  readonly position: bigint
  readonly alias: string
}

/** Takes accounts out of all that was recorded; every proof stays (docs/adr/021-…). */
export const createErasures = ({
  store,
  stamp,
  derived,
  cursors,
  onRewritten,
  onErased,
  stopping,
  undisturbed = (work) => work(),
  log,
}: ErasuresParts) => {
  const mutex = new KeyedMutex()
  const record = createErasureRecord(store, stamp, cursors)
  const append = createAppendOnce(store)
  const read = (stream: string): Promise<RecordedEvent[]> => Array.fromAsync(store.readStream(stream))
  const metadataOf = (by: string) => ({ ...metadataOfAction(by, stamp.now), sdkAppId: stamp.sdkAppId })
  let isAnyRecorded = false

  /** Computes changes and applies them; again if another instance has rewritten the events meanwhile. */
  const rewrite = async (work: () => Promise<readonly Rewritten[]>): Promise<readonly Rewritten[]> => {
    for (;;) {
      const changes = await work()
      if (await store.rewrite!(changes)) return changes
    }
  }

  /** Streams of events between two positions that name the account, or that this erasure has emptied already. */
  const findStreams = async (eraser: Eraser, erasureId: string, after = -1n): Promise<{ streams: Set<string>; position: bigint }> => {
    const streams = new Set<string>()
    let [looked, position] = [0, after]
    await store.findRewritten?.()
    for await (const event of store.readAll({ after })) {
      const { stream } = event
      const isOurs = stream !== pendingStream && !emittedPrefixes.some((prefix) => stream.startsWith(prefix))
      const isConcerned = () => keptPlaces.test(stream) || erasureOf(event) === erasureId || eraser.isNamed(event)
      if (isOurs && !streams.has(stream) && isConcerned()) streams.add(stream)
      position = event.position
      looked += 1
      if (looked % batchSize === 0) await nextRound()
    }
    return { streams, position }
  }

  /** Rooms that would bring the name back: with the next callback, or the next look at the vendor. */
  const findInUse = async (eraser: Eraser, account: string, streams: Iterable<string>): Promise<readonly string[]> => {
    const inUse: string[] = []
    for (const stream of streams) {
      if (!stream.startsWith(roomPrefix)) continue
      const roomId = roomIdOf(stream)
      const { life, operations } = foldRoom(readRoomEvents(await read(stream), deniesRoom))
      const isActive = life?.status === 'active' && (life.owner === account || eraser.isIn(roomId))
      const isAwaited = operations.some(
        (operation) => isOpen(operation) && [operation.parameters.owner, operation.parameters.newOwner].includes(account),
      )
      if (isActive || isAwaited) inUse.push(roomId)
    }
    return inUse
  }

  /** The claims of Idempotency-Keys hold a hash of the request, which leads to the account by trial. */
  const forgetClaims = async (erased: readonly Rewritten[]): Promise<void> => {
    const requests = erased.map(({ now }) => now).filter(({ data }) => 'requestedBy' in data && 'operationId' in data)
    await rewrite(async () => {
      const claims: Rewritten[] = []
      for (const { data } of requests)
        for await (const before of store.readStream(claimStreamOf(String(data['operationId'])), { limit: 1 }))
          claims.push({
            before,
            now: { ...before, id: randomUUID(), data: { ...before.data, sha256: forgottenClaim, roomId: data['roomId']! } },
          })
      return claims
    })
  }

  /** Empties the events that name the account: afterwards no answer does. Safe to repeat after a crash. */
  const empty = async (pending: Pending, streams: ReadonlySet<string>, isRepeated: boolean): Promise<void> => {
    const eraser = createEraser(pending)
    const { erasureId, position, reason, by } = pending
    const places = new Set<string>()
    const ids: (readonly [string, string])[] = []
    let [rooms, events] = [0, 0]
    for (const stream of [...streams].toSorted((a, b) => Number(keptPlaces.test(a)) - Number(keptPlaces.test(b)))) {
      const erased = await rewrite(async () => eraser.eraseIn((await read(stream)).filter((event) => event.position < position)))
      await forgetClaims(erased)
      for (const { before, now } of erased) if (before.id !== now.id) ids.push([before.id, now.id])
      places.add(erased[0]?.now.stream ?? stream)
    }
    await rewrite(() => withoutEarlierCursors(store, position))
    // A client that reads a record reads these events again at once.
    onRewritten()
    for (const place of places) {
      const left = (await read(place)).filter((event) => erasureOf(event) === erasureId)
      await record(place, left, erasureId, by.id)
      rooms += Number(place.startsWith(roomPrefix) && left.length > 0)
      events += left.length
    }
    const data = eraser.reword({ erasureId, reason, rooms, events, requestedBy: { ...by } })
    await append(erasuresStream, [{ id: deriveId('erasure', erasureId), type: 'ErasureRequested', data, metadata: metadataOf(by.id) }])
    const change: Rewriting = { streams: [...new Set([...streams, ...places])], ids }
    await Promise.all(derived.map((one) => (isRepeated ? one.rebuild() : one.rewrite(change))))
    await onErased?.(pending.account)
    await forgetPending(erasureId)
    onRewritten()
  }

  const readPending = async (): Promise<readonly Pending[]> =>
    (await read(pendingStream))
      .filter(({ data }) => 'account' in data)
      .map(({ data, revision, position }) => ({ ...(data as unknown as Pending), position, alias: `erased:${revision + 1}` }))
  const forgetPending = (erasureId: string) =>
    rewrite(async () => {
      const events = (await read(pendingStream)).filter(({ data }) => data['erasureId'] === erasureId)
      return events.map((before) => ({ before, now: { ...before, data: { erasureId } } }))
    })

  /** Removes the old events from the disk, in the background. */
  const finish = (erasureId: string): void =>
    void mutex
      .runExclusive('finish', async () => {
        await Promise.all([store.compact?.(), ...derived.map((one) => one.compact())])
        const id = deriveId('erasure done', erasureId)
        await append(erasuresStream, [{ id, type: 'ErasureCompleted', data: { erasureId }, metadata: metadataOf('room-ledger') }])
      })
      .catch((error: Error) => {
        if (stopping?.aborted) return
        log(`erasure ${erasureId}: what was erased is still on the disk (${error.message}); it is tried again in a minute`)
        setTimeout(() => finish(erasureId), retryAfterMs).unref()
      })

  const list = async (): Promise<readonly RecordedErasure[]> => {
    const events = await read(erasuresStream)
    isAnyRecorded ||= events.length > 0
    const done = new Set(events.filter(({ type }) => type === 'ErasureCompleted').map(({ data }) => data['erasureId']))
    return events
      .filter(({ type }) => type === 'ErasureRequested')
      .map(({ data, metadata }) => {
        const { erasureId, reason, requestedBy, rooms, events } = data as unknown as RecordedErasure
        const status = done.has(erasureId) ? 'done' : 'running'
        return { erasureId, status, rooms, events, reason, requestedBy, requestedAt: String(metadata['recordedAt']) }
      })
  }

  return {
    /** True if any account was erased: an unknown name may then be a forgotten one. */
    isAnyRecorded: (): boolean => isAnyRecorded,
    /** Oldest first. @throws StoreUnavailable */
    list,
    /** Counts the events that name an account, without a change. @throws StoreUnavailable */
    count: async (account: string): Promise<ErasureCounts> => {
      const eraser = createEraser({ erasureId: '', account, alias: '' })
      let [rooms, events] = [0, 0]
      for (const stream of (await findStreams(eraser, '')).streams) {
        if (keptPlaces.test(stream)) continue
        rooms += Number(stream.startsWith(roomPrefix))
        events += eraser.eraseIn(await read(stream)).length
      }
      return { rooms, events }
    },
    /**
     * Resolves when no answer names the account any more; the disk is compacted later.
     * @throws StoreUnavailable
     */
    erase: (request: ErasureRequest) =>
      mutex.runExclusive('erase', async () => {
        const { account, reason, by } = request
        const erasureId = randomUUID()
        const eraser = createEraser({ erasureId, account, alias: '' })
        if (eraser.isIn(reason)) return { refused: 'reason-names-account' } as const
        const { streams, position } = await findStreams(eraser, erasureId)
        const roomIds = await findInUse(eraser, account, streams)
        if (roomIds.length > 0) return { refused: 'account-in-use', roomIds } as const
        await undisturbed(async () => {
          await store.append(pendingStream, [bareEvent('ErasureBegun', { erasureId, account, reason, by: { ...by } }, stamp.now())], 'any')
          const pending = (await readPending()).find((one) => one.erasureId === erasureId)!
          const since = await findStreams(eraser, erasureId, position)
          await empty(pending, new Set([...streams, ...since.streams]), false)
        })
        finish(erasureId)
        return (await list()).find((one) => one.erasureId === erasureId)!
      }),
    /** Finishes erasures that a crash has interrupted. To be called before anything is answered. @throws StoreUnavailable */
    resume: async (): Promise<void> => {
      for (const pending of await readPending()) {
        const { streams } = await findStreams(createEraser(pending), pending.erasureId)
        await empty(pending, streams, true)
      }
      for (const { erasureId, status } of await list()) if (status === 'running') finish(erasureId)
    },
    /** Resolves when nothing is left to do on the disk. */
    settled: (): Promise<void> => mutex.runExclusive('finish', async () => undefined),
  }
}
export type Erasures = ReturnType<typeof createErasures>
