import type { RecordedEvent } from '#store'
import { vendorApiByCommand } from '../../support/steps/room-steps.js'
import type { VendorAction, SentCommand } from '../harness/clients.js'
import type { Exchange } from '../harness/relay.js'

export interface ChaosRunRecord {
  /** The events of this run's rooms, in log order. */
  readonly log: readonly RecordedEvent[]
  readonly commands: readonly SentCommand[]
  readonly vendorActions: readonly VendorAction[]
  readonly callbacks: readonly Exchange[]
  readonly vendorCalls: readonly Exchange[]
}

/** An event that must be in a room's stream, with the times at which it was sent and acknowledged. */
interface AcknowledgedEvent {
  readonly description: string
  readonly stream: string
  readonly position: bigint
  readonly sentAt: number
  readonly respondedAt: number
}

/**
 * Compares the log with the responses that clients and the vendor received, and describes each violation. Every acknowledged
 * callback and operation must be in the log exactly once and in order, and no operation may be sent to the vendor twice.
 */
export const checkGuarantees = (record: ChaosRunRecord): string[] => {
  const acknowledgedEvents: AcknowledgedEvent[] = []
  return [
    ...checkLogIntegrity(record.log),
    ...checkCallbacks(record, acknowledgedEvents),
    ...checkOperations(record, acknowledgedEvents),
    ...checkOrder(acknowledgedEvents),
    ...findDuplicateVendorCalls(record),
    ...findMisleading503s(record),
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
  const duplicates = [...groupBy(log, ({ id }) => id)].filter(([, group]) => group.length > 1)
  const streamsWithGaps = [...groupBy(log, ({ stream }) => stream)].filter(([, events]) =>
    events.some(({ revision }, index) => revision !== index),
  )
  return [
    ...duplicates.map(([id, group]) => `event ${id} (${group[0]!.type}) appears ${group.length} times in the log`),
    ...streamsWithGaps.map(([stream]) => `the revisions of ${stream} are not consecutive from 0`),
  ]
}

const checkCallbacks = ({ log, callbacks }: ChaosRunRecord, acknowledgedEvents: AcknowledgedEvent[]): string[] => {
  const facts = groupBy(log, ({ metadata }) => (metadata['callback'] as { body?: string } | undefined)?.body)
  const violations: string[] = []
  for (const [body, exchanges] of groupBy(callbacks, ({ body }) => body)) {
    const storedEvents = facts.get(body) ?? []
    const acknowledged = exchanges.filter(({ status }) => status === 200)
    if (storedEvents.length > 1) {
      violations.push(`a callback appears ${storedEvents.length} times in the log: ${body}`)
    }
    if (acknowledged.length > 0 && storedEvents.length === 0) {
      violations.push(`an acknowledged callback is not in the log: ${body}`)
    }
    const unexpected = exchanges.find(({ status }) => status !== undefined && status !== 200 && status !== 503)
    if (unexpected) {
      violations.push(`a callback received the unexpected status ${unexpected.status}: ${body}`)
    }
    if (storedEvents.length !== 1 || acknowledged.length === 0) {
      continue
    }
    const { stream, position } = storedEvents[0]!
    const [sentAt, respondedAt] = [
      Math.min(...exchanges.map((exchange) => exchange.sentAt)),
      // A callback in the inbox has no place in the log yet, so a command or another instance may come first.
      Math.min(...acknowledged.filter(({ lacksPosition }) => !lacksPosition).map((exchange) => exchange.respondedAt!)),
    ]
    acknowledgedEvents.push({ description: `callback ${body}`, stream, position, sentAt, respondedAt })
  }
  return violations
}

/** Whether the connection dropped on a command without an idempotency key, so that its client cannot know if it was accepted. */
const isLost = ({ key, operationId, statuses }: SentCommand): boolean => key === null && operationId === undefined && statuses.at(-1) === 0

const getCommandKind = (type: string): string | undefined =>
  ({
    RoomCreationRequested: 'create-room',
    RoomUpdateRequested: 'update-room',
    OwnerChangeRequested: 'change-owner',
    RoomDestructionRequested: 'destroy-room',
  })[type]

const outcomeTypes = new Set(['RequestAccepted', 'RequestRejected', 'RequestUnresolved'])

const checkOperations = ({ log, commands, vendorActions }: ChaosRunRecord, acknowledgedEvents: AcknowledgedEvent[]): string[] => {
  const violations: string[] = []
  const eventsByOperation = groupBy(
    log.filter(({ type }) => type.endsWith('Requested') || outcomeTypes.has(type)),
    ({ data }) => String(data['operationId']),
  )
  const commandsByOperation = groupBy(commands, ({ operationId }) => operationId)
  const wasAcceptedButNotDone = (operationId: string | undefined): boolean =>
    operationId !== undefined && (eventsByOperation.get(operationId) ?? []).some(({ data }) => data['cause'] === 'accepted-but-not-done')
  for (const command of commands) {
    const label = `${command.kind} of ${command.roomId} (statuses ${command.statuses.join(', ')})`
    if (command.operationId === undefined && !isLost(command)) {
      violations.push(`${label} has no operation`)
    }
    const unexpected = command.statuses.find(
      (status) => status >= 500 && status !== 503 && !(status === 502 && wasAcceptedButNotDone(command.operationId)),
    )
    if (unexpected) {
      violations.push(`${label} received the unexpected status ${unexpected}`)
    }
  }
  for (const [operationId, group] of commandsByOperation) {
    if (group.length > 1) {
      violations.push(`operation ${operationId} belongs to ${group.length} keys`)
    }
  }
  const lostCommands = groupBy(commands.filter(isLost), ({ kind, roomId }) => `${kind} ${roomId}`)
  for (const [operationId, events] of eventsByOperation) {
    if (commandsByOperation.has(operationId)) {
      continue
    }
    const [request] = events
    if (!lostCommands.get(`${getCommandKind(request!.type)} ${String(request!.data['roomId'])}`)?.pop()) {
      violations.push(`operation ${operationId} is in the log, but no client received its ID`)
    }
  }
  for (const [operationId, [command]] of commandsByOperation) {
    const events = eventsByOperation.get(operationId) ?? []
    const types = events.map(({ type }) => type)
    const requests = events.filter(({ type }) => type.endsWith('Requested'))
    const name = `operation ${operationId} (${command!.kind} of ${command!.roomId})`
    if (requests.length !== 1) {
      violations.push(`${name} has ${requests.length} requests in the log`)
    }
    if (new Set(types).size !== types.length) {
      violations.push(`${name} has a duplicate outcome: ${types.join(', ')}`)
    }
    if (
      types.includes('RequestAccepted') &&
      types.includes('RequestRejected') &&
      !(wasAcceptedButNotDone(operationId) && wasOverwritten(command!, vendorActions))
    ) {
      violations.push(`${name} was accepted and rejected`)
    }
    if (requests.length !== 1 || command!.respondedAt === undefined) {
      continue
    }
    const { stream, position } = requests[0]!
    acknowledgedEvents.push({ description: name, stream, position, sentAt: command!.sentAt, respondedAt: command!.respondedAt })
  }
  return violations
}

/**
 * Whether a later client action may have overwritten the command. The sandbox applies every call that it accepts, but if both
 * callbacks are lost, reconciliation cannot tell an overwritten command from one that was never applied.
 */
const wasOverwritten = ({ kind, roomId, sentAt }: SentCommand, vendorActions: readonly VendorAction[]): boolean => {
  const overwritingActions = new Set([...(kind === 'change-owner' ? [] : ['rename']), ...(kind === 'update-room' ? [] : ['transferOwner'])])
  return (
    kind !== 'destroy-room' &&
    vendorActions.some(
      (vendorAction) => vendorAction.roomId === roomId && overwritingActions.has(vendorAction.action) && vendorAction.sentAt > sentAt,
    )
  )
}

/** Checks that an event that was acknowledged before another was sent also precedes it in the stream. */
const checkOrder = (acknowledgedEvents: readonly AcknowledgedEvent[]): string[] => {
  const violations: string[] = []
  for (const [stream, events] of groupBy(acknowledgedEvents, ({ stream }) => stream)) {
    let firstAcknowledged: AcknowledgedEvent | undefined
    for (const event of events.toSorted((a, b) => (a.position < b.position ? 1 : -1))) {
      // Scanning backward: no later event in the stream may have been acknowledged before this one was sent.
      if (firstAcknowledged && firstAcknowledged.respondedAt < event.sentAt) {
        violations.push(
          `in ${stream}, ${event.description} appears before ${firstAcknowledged.description}, which was acknowledged before it was sent`,
        )
      }
      if (!firstAcknowledged || event.respondedAt < firstAcknowledged.respondedAt) {
        firstAcknowledged = event
      }
    }
  }
  return violations
}

/**
 * Finds writes that were sent to the vendor more than once. Clients never send the same command twice, except to destroy a
 * room that was recreated, so identical calls belong to the same operation. Reads may be repeated.
 */
const findDuplicateVendorCalls = ({ vendorCalls, commands }: ChaosRunRecord): string[] => {
  const destroyCommands = groupBy(commands, ({ kind, roomId }) => (kind === 'destroy-room' ? roomId : undefined))
  return [...groupBy(vendorCalls, ({ path, body }) => `${extractVendorApi(path)} ${body}`)].flatMap(([call, group]) => {
    const allowedCount = call.startsWith('destroy_room') ? (destroyCommands.get(extractRoomId(group[0]!.body)!)?.length ?? 0) : 1
    return group.length > allowedCount && !call.startsWith('get_') ? [`the vendor was called ${group.length} times: ${call}`] : []
  })
}

const extractRoomId = (body: string): string | undefined => /"RoomId":"([^"]+)"/.exec(body)?.[1]

/** A 503 must mean that the vendor was not called, because a client without a key will repeat the command. */
const findMisleading503s = ({ commands, vendorCalls }: ChaosRunRecord): string[] =>
  commands.flatMap(({ kind, roomId, body, statuses, firstAttemptEndedAt = 0 }) => {
    if (statuses[0] !== 503) {
      return []
    }
    const expectedValues = [roomId, ...Object.values(body)].map((value) => JSON.stringify(value))
    const wasCalled = vendorCalls.some(
      (call) =>
        extractVendorApi(call.path) === vendorApiByCommand[kind] &&
        call.sentAt < firstAttemptEndedAt &&
        expectedValues.every((value) => call.body.includes(value)),
    )
    return wasCalled ? [`${kind} of ${roomId} received a 503 after the vendor had been called`] : []
  })

const extractVendorApi = (path: string): string => /\/(\w+)\?/.exec(path)?.[1] ?? path
