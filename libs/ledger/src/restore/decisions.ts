// The list of everything that outlives a restore. A feature that records a decision adds its stream here.
import { randomUUID } from 'node:crypto'
import { emptyRoot, restoresStream } from '#audit'
import { ledgerStreamName, minimumReleaseStream, type EventLog, type EventToAppend, type RecordedEvent } from '#store'
import { createSalt } from '../common/envelope.js'
import { erasedRequestHash } from '../operations/idempotency.js'
import { erasureJournalStream } from '../rewrite/rewrite-journal.js'
import { isStatementEntry } from '../coverage/statements.js'
import {
  accessLogStream,
  apiKeyChangesStream,
  coverageStream,
  erasuresStream,
  legalHoldsStream,
  retentionPausesStream,
  signOutStreamPrefix,
} from '../common/streams.js'

/** Returns a value that identifies a decision in both ledgers, or undefined if the event is not a decision. */
type Identify = (event: RecordedEvent) => unknown

const byEventId: Identify = ({ id }) => id

/** Such an entry has the change in place of an HTTP method. */
const isKeyChangeEntry = ({ data }: RecordedEvent): boolean =>
  data['route'] === '/v1/keys' && /^(FOUND|ADDED|CHANGED|REMOVED)$/.test(String(data['method']))

/** An erasure replaces derived event IDs, so only random ones can identify a decision. */
const decisionStreams: Readonly<Record<string, Identify>> = {
  // A backup from the first release lacks this event, whose ID is the key to all later cursors.
  [ledgerStreamName]: ({ type }) => type,
  [minimumReleaseStream]: byEventId,
  [legalHoldsStream]: ({ type, data }) => `${type} ${String(data['holdId'])}`,
  [retentionPausesStream]: byEventId,
  [erasureJournalStream]: ({ data }) => data['erasureId'],
  // Without its `ErasureCompleted`, an erasure counts as running until the restored file has been compacted too.
  [erasuresStream]: ({ type, data }) => (type === 'ErasureRequested' ? data['erasureId'] : undefined),
  [restoresStream]: ({ data }) => data['number'],
  // A declared gap, or an outage that was detected later, can lie before the backup. Resolutions are read only to be listed.
  [coverageStream]: ({ id, data }) => (data['actualCause'] === undefined ? undefined : id),
  // These entries say who declared or resolved a gap and why, and which API keys have changed.
  [accessLogStream]: (event) => (isStatementEntry(event) || isKeyChangeEntry(event) ? event.id : undefined),
  // A key that was removed and added again may belong to someone else now.
  [apiKeyChangesStream]: byEventId,
  webhooks: byEventId,
  feedConsumers: byEventId,
}

/** Each of these streams has one event, which keeps an idempotency key or a console session from being used again. */
export const singleUseStreamPrefixes = ['idempotency-', signOutStreamPrefix]

const readDecisions = async (log: EventLog, stream: string, identify: Identify): Promise<readonly RecordedEvent[]> => {
  const decisions: RecordedEvent[] = []
  for await (const event of log.readStream(stream)) {
    if (identify(event) !== undefined) {
      decisions.push(event)
    }
  }
  return decisions
}

/** Returns the decisions that the backup lacks, in their original order. `isComplete` is false if a damaged stream was skipped. */
export const readLaterDecisions = async (
  backup: EventLog,
  replaced: EventLog,
): Promise<{ readonly events: readonly RecordedEvent[]; readonly isComplete: boolean }> => {
  const eventsByStream = await Array.fromAsync(Object.entries(decisionStreams), async ([stream, identify]) => {
    const knownIds = new Set((await readDecisions(backup, stream, identify)).map(identify))
    const decisions = await readDecisions(replaced, stream, identify).catch(() => undefined)
    return decisions?.filter((event) => !knownIds.has(identify(event)))
  })
  return {
    events: eventsByStream.flatMap((events) => events ?? []).toSorted((a, b) => Number(a.position - b.position)),
    isComplete: !eventsByStream.includes(undefined),
  }
}

/** Returns the event to append to the restored ledger. It keeps the time and the author of the decision. */
export const toCarriedEvent = ({ stream, id, type, data, metadata: { erasure, ...otherMetadata } }: RecordedEvent): EventToAppend => {
  // The remainder of an erased event becomes the whole content of a new Merkle leaf.
  const metadata = erasure === undefined ? otherMetadata : { ...otherMetadata, salt: createSalt() }
  if (stream === erasureJournalStream) {
    // An entry without a request only uses up its erasure number. A retention batch becomes one too, because its data is back.
    // An import's entry is the only sign that later imports need the list of erased accounts.
    const entry = { erasureId: data['erasureId']!, ...(data['isImport'] === true && { isImport: true }) }
    return { id, type: 'ErasureBegun', data: entry, metadata }
  }
  if (stream === restoresStream) {
    // The signer requires the log to extend the one in the latest record, but this restore may have cut that log short.
    return { id, type, data: { ...data, logSize: 0, logRoot: emptyRoot.toString('hex') }, metadata }
  }
  if (type === 'IdempotencyKeyClaimed') {
    // An erasure finds a claim through its request, which is lost, so keep nothing that was derived from the request.
    return { id: randomUUID(), type, data: { operationId: data['operationId']!, sha256: erasedRequestHash }, metadata }
  }
  return { id, type, data, metadata }
}
