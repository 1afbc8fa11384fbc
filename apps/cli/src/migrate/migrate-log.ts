import { emittedPrefixes, evidenceStreams } from '#ledger'
import type { EventStore, RecordedEvent } from '#store'
import { groupIntoBatches } from '../batches.js'
import type { AdvanceProgress, RunWithProgress } from '../progress.js'
import { UserError } from '../run-command.js'
import { compareLogs, digestLog } from './compare-logs.js'

/**
 * Brings the whole log of the source into the target: every stream, ids, data, metadata and the order of the log. It may
 * be interrupted at any moment; called again it continues where the target ends. The target may hold other streams.
 *
 * @throws Refused when the target holds anything in the ledger's streams that is not the beginning of the source
 * @throws StoreUnavailable a store cannot be reached any more; call it again
 */
export const migrateLog = async (source: EventStore, target: EventStore, inStep: RunWithProgress) => {
  const sourceLog = (after = -1n) => only(source.readAll({ after }), (kind) => !derived.has(kind))
  const { count, kinds } = await inStep('Counting', undefined, (advance) => takeStock(sourceLog(), target.engine, advance))
  // A log without any stream of the ledger's is no ledger, and may come beside one.
  const isLedger = kinds.size === 0 || evidenceStreams.some((kind) => kinds.has(kind))
  // The ledger's proofs cover its streams: the target may hold nothing in them that does not come from the source.
  const compared = new Set([...kinds, ...(isLedger ? evidenceStreams : [])])
  const targetLog = () => only(target.readAll({ prefixes: [...compared] }), (kind) => compared.has(kind))

  const { common, position, difference, isBeginning } = await inStep('Comparing the target', undefined, (advance) =>
    compareLogs(sourceLog(), targetLog(), advance),
  )
  if (!isBeginning) {
    throw new UserError(`The target holds events of the ledger that are not the source's, and was left as it is. ${difference}`)
  }
  if (difference) {
    await inStep('Copying', count - common, (advance) => copyLog(sourceLog(position), target, advance))
  }

  const [inSource, inTarget] = await inStep('Verifying', count * 2, (advance) =>
    Promise.all([digestLog(sourceLog(), advance), digestLog(targetLog(), advance)]),
  )
  const isSame = inSource.count === inTarget.count && inSource.sha256 === inTarget.sha256
  return {
    /** Events that an earlier run left in the target. */
    found: common,
    copied: count - common,
    source: inSource,
    target: inTarget,
    difference: isSame ? undefined : ((await compareLogs(sourceLog(), targetLog())).difference ?? secondLook),
  }
}

const secondLook = 'A second look found them the same: one was still being written to.'

/** Counts the source, and checks that the target's engine can keep each event as it is, before anything is written. @throws Refused */
const takeStock = async (source: AsyncIterable<RecordedEvent>, engine: string, advance: AdvanceProgress) => {
  const kinds = new Set<string>()
  let count = 0
  for await (const event of source) {
    const obstacle = engine === 'eventstoredb' ? obstacleOnEventStoreDb(event) : undefined
    if (obstacle) {
      throw new UserError(`Nothing was written: ${obstacle}.`)
    }
    kinds.add(kindOf(event.stream))
    count += 1
    advance()
  }
  return { count, kinds }
}

const obstacleOnEventStoreDb = ({ stream, revision, id, type }: RecordedEvent): string | undefined => {
  const which = `revision ${revision} of stream ${stream}`
  if (stream.startsWith('$') || type.startsWith('$')) {
    return `EventStoreDB keeps names that begin with $ to itself (${which}, type ${type})`
  }
  // It keeps 16 bytes, and gives them back in this very form.
  if (!/^[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}$/.test(id)) {
    return `EventStoreDB takes only lower-case UUIDs as event ids (${which}: ${id})`
  }
  return undefined
}

/**
 * Streams that EventStoreDB's projections emit. The target computes its own; events that anything else writes into an emitted stream put
 * the server's projection into a fault.
 */
const derived: ReadonlySet<string> = new Set(emittedPrefixes)

/** `room-` of `room-demo`: the prefix of a kind of stream. A name without a dash is its own kind. */
const kindOf = (stream: string): string => stream.slice(0, stream.indexOf('-') + 1 || undefined)

async function* only(events: AsyncIterable<RecordedEvent>, isWanted: (kind: string) => boolean): AsyncGenerator<RecordedEvent> {
  for await (const event of events) {
    if (isWanted(kindOf(event.stream))) {
      yield event
    }
  }
}

/**
 * Copies events in their order, ids, data and metadata as they are.
 *
 * One append is acknowledged before the next is sent: appends to different streams that are under way together reach
 * EventStoreDB's log in any order (measured: 35 of 3,000 overtook others with 4 under way), and the proofs depend on the order
 * of the log. Only neighbours of one stream travel together. Each append names the revision it goes behind, so one that was
 * written but not acknowledged before a kill is recognised, and not written twice.
 *
 * @throws Refused when another client writes to the target, or the target cannot take an event
 */
export const copyLog = async (events: AsyncIterable<RecordedEvent>, target: EventStore, passed: (count: number) => void): Promise<void> => {
  for await (const batch of batchByStream(events)) {
    const { stream, revision } = batch[0]!
    const toAppend = batch.map(({ id, type, data, metadata }) => ({ id, type, data, metadata }))
    const result = await target.append(stream, toAppend, revision === 0 ? 'noStream' : revision - 1).catch((error: unknown) => {
      if (!(error instanceof RangeError)) {
        throw error
      }
      throw new UserError(`Stream ${stream}, from revision ${revision}: ${error.message}`, { cause: error })
    })
    if (!result.ok) {
      throw new UserError(conflict(batch[0]!, result.actual))
    }
    // EventStoreDB numbers a stream on that was deleted, though it takes it for none.
    if (result.revision !== revision + batch.length - 1) {
      throw new UserError(`Stream ${stream} was deleted at the target before.`)
    }
    passed(batch.length)
  }
}

const conflict = ({ stream, revision }: RecordedEvent, actual: number): string =>
  actual < revision - 1
    ? `Stream ${stream}: the source's next event has revision ${revision}, but the target has ${actual + 1} events. ` +
      'Were events removed from one of them? A log with holes cannot be migrated.'
    : `Stream ${stream}: the target has ${actual + 1} events, though only ${revision} were copied. Does a service write to it already? Stop it first.`

/** Neighbours in the log that are neighbours in one stream. */
export const batchByStream = (events: AsyncIterable<RecordedEvent>): AsyncIterable<readonly RecordedEvent[]> =>
  groupIntoBatches(events, {
    // Well below what EventStoreDB takes in one append (1 MiB), also with what the wire adds.
    count: 500,
    size: 512 * 1024,
    sizeOf: ({ type, data, metadata }) => Buffer.byteLength(JSON.stringify([type, data, metadata])) + 100,
    follows: ({ stream, revision }, last) => last.stream === stream && last.revision + 1 === revision,
  })
