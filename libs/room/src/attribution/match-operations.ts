/** Infers which operation caused a fact. The vendor echoes none of our IDs, so only the values and the times can tell. */
import { isAfterCall, isStrictlyDuringCall } from './call-times.js'
import { changesRoom, findCandidates, wasCheckedAfter, type Candidate, type FactToMatch, type KnownRoom } from './match-candidates.js'
import type { Fact } from '../events/events.js'
import type { Operation } from './operation.js'

interface Situation {
  readonly room: KnownRoom
  readonly incoming: FactToMatch
  /** In the order of their requests. */
  readonly candidates: readonly Candidate[]
}

interface MatchingCase {
  readonly name: string
  readonly appliesTo: (candidate: Candidate, situation: Situation) => boolean
  /** Whether the case rules out the candidates to which it does not apply. Otherwise, any that awaits a callback makes it ambiguous. */
  readonly isConclusive?: true
}

/** The first case that applies to a candidate decides. Within a case, the oldest request wins. `room-rules.md` has the same list. */
export const matchingCases: readonly MatchingCase[] = [
  {
    // The callback of a `notice` update lists the room's other values, so it also matches the earlier updates that set them.
    name: 'Unreported update in progress',
    appliesTo: ({ operation, match }, { incoming: { occurredAt }, candidates }) =>
      match === 'unreported' &&
      isStrictlyDuringCall(operation, occurredAt) &&
      candidates.every((other) => other.match === 'unreported' || isAfterCall(other.operation, occurredAt)),
    isConclusive: true,
  },
  {
    // The vendor may report a command that changed nothing. The change is then the work of the earlier command.
    name: 'Repetition of an accepted command',
    appliesTo: (candidate, { incoming, candidates }) =>
      awaitsCallback(candidate) &&
      candidate.operation.vendor?.errorCode === 0 &&
      mayBeRepetition(incoming.fact) &&
      candidates.findIndex(({ isInProgress }) => isInProgress) > candidates.indexOf(candidate),
  },
  { name: 'Call in progress', appliesTo: (candidate) => awaitsCallback(candidate) && candidate.isInProgress },
  {
    // The check for an earlier, failed command has recorded this command's change, so its own check found nothing new.
    name: 'Call in progress, checked since',
    appliesTo: ({ operation, match, isInProgress }, { incoming }) =>
      match === 'confirmed' && isInProgress && wasCheckedAfter(operation, incoming.occurredAt),
  },
  { name: 'Overdue callback', appliesTo: ({ match }) => match === 'overdue' },
  { name: 'Open operation', appliesTo: ({ match }) => match === 'open' },
  {
    name: 'Known change',
    appliesTo: ({ operation, match }, { room, incoming }) =>
      match === 'confirmed' && (incoming.occurredAt <= operation.confirmation!.occurredAt || !changesRoom(room, incoming)),
  },
  { name: 'Unreported update', appliesTo: ({ match }) => match === 'unreported' },
]

export interface Attribution {
  readonly operation: Operation
  /** True if another operation may also have caused the fact. */
  readonly isAmbiguous: boolean
}

/** Returns the operation that most likely caused a fact, if any can have. */
export const findMatchingOperation = (room: KnownRoom, incoming: FactToMatch): Attribution | undefined => {
  const candidates = incoming.ours ? findCandidates(room, incoming) : []
  const situation = { room, incoming, candidates }
  for (const { appliesTo, isConclusive } of matchingCases) {
    const [oldest, ...newer] = candidates.filter((candidate) => appliesTo(candidate, situation))
    if (oldest) {
      const isAnotherWaiting = !isConclusive && candidates.some((other) => other !== oldest && awaitsCallback(other))
      return { operation: oldest.operation, isAmbiguous: newer.length > 0 || isAnotherWaiting }
    }
  }
  return undefined
}

const awaitsCallback = ({ match }: Candidate): boolean => match === 'open' || match === 'overdue'

/** An update's callback has no previous values, so it does not tell whether anything changed. */
const mayBeRepetition = (fact: Fact): boolean =>
  fact.type === 'RoomUpdated' || (fact.type === 'OwnerChanged' && fact.data.from === fact.data.to)
