import type { RecordedEvent } from '#store'
import { vendorApi } from '../steps.js'
import type { VendorAction, SentCommand } from './clients.js'
import type { Exchange } from './relay.js'

export interface ChaosRunRecord {
  /** The events of this run's rooms, in log order. */
  readonly log: readonly RecordedEvent[]
  readonly asked: readonly SentCommand[]
  readonly acts: readonly VendorAction[]
  readonly callbacks: readonly Exchange[]
  readonly vendorCalls: readonly Exchange[]
}

/** An event that must be in a room's stream, with the times at which it was sent and acknowledged. */
interface AcknowledgedEvent {
  readonly what: string
  readonly stream: string
  readonly position: bigint
  readonly sentAt: number
  readonly answeredAt: number
}

/**
 * Compares the log with the responses that clients and the vendor received, and describes each violation. Every acknowledged
 * callback and operation must be in the log exactly once and in order, and no operation may be sent to the vendor twice.
 */
export const checkGuarantees = (evidence: ChaosRunRecord): string[] => {
  const promised: AcknowledgedEvent[] = []
  return [
    ...checkLogIntegrity(evidence.log),
    ...callbackFaults(evidence, promised),
    ...operationFaults(evidence, promised),
    ...disorder(promised),
    ...findDuplicateVendorCalls(evidence),
    ...findMisleading503s(evidence),
  ]
}

const groupBy = <T>(items: readonly T[], key: (item: T) => string | undefined): Map<string, T[]> => {
  const groups = new Map<string, T[]>()
  for (const item of items) {
    const name = key(item)
    if (name === undefined) {
      continue
    }
    const group = groups.get(name)
    if (group) {
      group.push(item)
    } else {
      groups.set(name, [item])
    }
  }
  return groups
}

const checkLogIntegrity = (log: readonly RecordedEvent[]): string[] => {
  const doubled = [...groupBy(log, ({ id }) => id)].filter(([, same]) => same.length > 1)
  const broken = [...groupBy(log, ({ stream }) => stream)].filter(([, events]) => events.some(({ revision }, index) => revision !== index))
  return [
    ...doubled.map(([id, same]) => `event ${id} (${same[0]!.type}) stands ${same.length} times in the log`),
    ...broken.map(([stream]) => `the revisions of ${stream} do not run from 0 without a hole`),
  ]
}

const callbackFaults = ({ log, callbacks }: ChaosRunRecord, promised: AcknowledgedEvent[]): string[] => {
  const facts = groupBy(log, ({ metadata }) => (metadata['callback'] as { body?: string } | undefined)?.body)
  const faults: string[] = []
  for (const [body, exchanges] of groupBy(callbacks, ({ body }) => body)) {
    const stored = facts.get(body) ?? []
    const acknowledged = exchanges.filter(({ status }) => status === 200)
    if (stored.length > 1) {
      faults.push(`a callback stands ${stored.length} times in the log: ${body}`)
    }
    if (acknowledged.length > 0 && stored.length === 0) {
      faults.push(`an acknowledged callback is not in the log: ${body}`)
    }
    const strange = exchanges.find(({ status }) => status !== undefined && status !== 200 && status !== 503)
    if (strange) {
      faults.push(`a callback was answered with ${strange.status}: ${body}`)
    }
    if (stored.length !== 1 || acknowledged.length === 0) {
      continue
    }
    const { stream, position } = stored[0]!
    const [sentAt, answeredAt] = [Math.min(...exchanges.map((one) => one.sentAt)), Math.min(...acknowledged.map((one) => one.answeredAt!))]
    promised.push({ what: `callback ${body}`, stream, position, sentAt, answeredAt })
  }
  return faults
}

/** Whether the connection dropped on a command without an idempotency key, so that its client cannot know if it was accepted. */
const isLost = ({ key, operationId, statuses }: SentCommand): boolean => key === null && operationId === undefined && statuses.at(-1) === 0

const kindOf = (type: string): string | undefined =>
  ({
    RoomCreationRequested: 'create-room',
    RoomUpdateRequested: 'update-room',
    OwnerChangeRequested: 'change-owner',
    RoomDestructionRequested: 'destroy-room',
  })[type]

const outcomes = new Set(['RequestAccepted', 'RequestRejected', 'RequestUnresolved'])

const operationFaults = ({ log, asked, acts }: ChaosRunRecord, promised: AcknowledgedEvent[]): string[] => {
  const faults: string[] = []
  const ofOperation = groupBy(
    log.filter(({ type }) => type.endsWith('Requested') || outcomes.has(type)),
    ({ data }) => String(data['operationId']),
  )
  const known = groupBy(asked, ({ operationId }) => operationId)
  const isNotDone = (operationId: string | undefined): boolean =>
    operationId !== undefined && (ofOperation.get(operationId) ?? []).some(({ data }) => data['cause'] === 'accepted-but-not-done')
  for (const one of asked) {
    const told = `${one.kind} of ${one.roomId} (answers ${one.statuses.join(', ')})`
    if (one.operationId === undefined && !isLost(one)) {
      faults.push(`${told} has no operation`)
    }
    const strange = one.statuses.find((status) => status >= 500 && status !== 503 && !(status === 502 && isNotDone(one.operationId)))
    if (strange) {
      faults.push(`${told}: ${strange} is no answer to expect`)
    }
  }
  for (const [operationId, same] of known) {
    if (same.length > 1) {
      faults.push(`operation ${operationId} belongs to ${same.length} keys`)
    }
  }
  const lost = groupBy(asked.filter(isLost), ({ kind, roomId }) => `${kind} ${roomId}`)
  for (const [operationId, events] of ofOperation) {
    if (known.has(operationId)) {
      continue
    }
    const [request] = events
    if (!lost.get(`${kindOf(request!.type)} ${String(request!.data['roomId'])}`)?.pop()) {
      faults.push(`nobody was told of operation ${operationId}, which is in the log`)
    }
  }
  for (const [operationId, [one]] of known) {
    const events = ofOperation.get(operationId) ?? []
    const types = events.map(({ type }) => type)
    const requests = events.filter(({ type }) => type.endsWith('Requested'))
    const name = `operation ${operationId} (${one!.kind} of ${one!.roomId})`
    if (requests.length !== 1) {
      faults.push(`${name} has ${requests.length} requests in the log`)
    }
    if (new Set(types).size !== types.length) {
      faults.push(`${name} has an outcome twice: ${types.join(', ')}`)
    }
    if (types.includes('RequestAccepted') && types.includes('RequestRejected') && !(isNotDone(operationId) && wasUndone(one!, acts))) {
      faults.push(`${name} was accepted and rejected`)
    }
    if (requests.length !== 1 || one!.answeredAt === undefined) {
      continue
    }
    const { stream, position } = requests[0]!
    promised.push({ what: name, stream, position, sentAt: one!.sentAt, answeredAt: one!.answeredAt })
  }
  return faults
}

/**
 * Whether a later client action may have overwritten the command. The sandbox applies every call that it accepts, but if both
 * callbacks are lost, reconciliation cannot tell an overwritten command from one that was never applied.
 */
const wasUndone = ({ kind, roomId, sentAt }: SentCommand, acts: readonly VendorAction[]): boolean => {
  const undoes = new Set([...(kind === 'change-owner' ? [] : ['rename']), ...(kind === 'update-room' ? [] : ['transferOwner'])])
  return kind !== 'destroy-room' && acts.some((act) => act.roomId === roomId && undoes.has(act.action) && act.sentAt > sentAt)
}

/** Checks that an event that was acknowledged before another was sent also precedes it in the stream. */
const disorder = (promised: readonly AcknowledgedEvent[]): string[] => {
  const faults: string[] = []
  for (const [stream, all] of groupBy(promised, ({ stream }) => stream)) {
    let latest: AcknowledgedEvent | undefined
    for (const one of all.toSorted((a, b) => (a.position < b.position ? 1 : -1))) {
      // Scanning backward: no later event in the stream may have been acknowledged before this one was sent.
      if (latest && latest.answeredAt < one.sentAt) {
        faults.push(`in ${stream}, ${one.what} stands before ${latest.what}`)
      }
      if (!latest || one.answeredAt < latest.answeredAt) {
        latest = one
      }
    }
  }
  return faults
}

/**
 * Finds writes that were sent to the vendor more than once. Clients never send the same command twice, except to destroy a
 * room that was recreated, so identical calls belong to the same operation. Reads may be repeated.
 */
const findDuplicateVendorCalls = ({ vendorCalls, asked }: ChaosRunRecord): string[] => {
  const destroys = groupBy(asked, ({ kind, roomId }) => (kind === 'destroy-room' ? roomId : undefined))
  return [...groupBy(vendorCalls, ({ path, body }) => `${apiOf(path)} ${body}`)].flatMap(([call, same]) => {
    const allowed = call.startsWith('destroy_room') ? (destroys.get(roomOf(same[0]!.body)!)?.length ?? 0) : 1
    return same.length > allowed && !call.startsWith('get_') ? [`the vendor was called ${same.length} times: ${call}`] : []
  })
}

const roomOf = (body: string): string | undefined => /"RoomId":"([^"]+)"/.exec(body)?.[1]

/** A 503 must mean that the vendor was not called, because a client without a key will repeat the command. */
const findMisleading503s = ({ asked, vendorCalls }: ChaosRunRecord): string[] =>
  asked.flatMap(({ kind, roomId, body, statuses, firstAnsweredAt = 0 }) => {
    if (statuses[0] !== 503) {
      return []
    }
    const marks = [roomId, ...Object.values(body)].map((mark) => JSON.stringify(mark))
    const called = vendorCalls.some(
      (call) => apiOf(call.path) === vendorApi[kind] && call.sentAt < firstAnsweredAt && marks.every((mark) => call.body.includes(mark)),
    )
    return called ? [`${kind} of ${roomId} was answered with 503 after the vendor had been called`] : []
  })

const apiOf = (path: string): string => /\/(\w+)\?/.exec(path)?.[1] ?? path
