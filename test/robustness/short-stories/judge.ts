/** Compares the record of a story with what really happened. */
import { getReason, type PlayedStep, type PlayedStory } from './play.js'
import { applyStep, describeStory, findFault, newRoom } from './stories.js'

const factTypes = { transfer: 'OwnerChanged', rename: 'RoomUpdated', end: 'RoomDestroyed', open: 'RoomCreated' }

const describeCause = ({ steps }: PlayedStory, operationId: string | undefined): string =>
  operationId === undefined ? 'no command' : `command ${steps.findIndex((step) => step.operationId === operationId) + 1}`

const findOperation = ({ record }: PlayedStory, { operationId }: PlayedStep) =>
  record.operations.find((operation) => operation.operationId === operationId)

const findCallback = ({ record }: PlayedStory, { step, reportedAt }: PlayedStep) =>
  record.history.find(
    ({ source, type, occurredAt, timeSource }) =>
      source === 'callback' &&
      type === factTypes[step.kind] &&
      (reportedAt === null ? timeSource === 'received' : occurredAt === reportedAt),
  )

const judgeFinalState = ({ story, record: { room } }: PlayedStory): string[] => {
  const truth = story.reduce(applyStep, newRoom)
  const isRight = truth.isOpen
    ? room.status === 'active' && room.owner === truth.owner && room.info.roomName === truth.roomName
    : room.status === 'destroyed' && room.owner === truth.owner
  return isRight ? [] : [`the room is ${room.status}, ${room.owner}'s, and ${room.info.roomName}`]
}

const judgeCallback = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  if (step.reportedAt === undefined) {
    return []
  }
  const entry = findCallback(played, step)
  const tookEffect = entry && entry.life === step.life && !entry.afterDestroy
  // A callback that only repeats the previous step belongs to that step.
  const { operationId } = step.hadEffect ? step : played.steps[number - 2]
  return [
    !tookEffect && `callback ${number} is not in its broadcast`,
    entry && entry.operationId !== operationId && `callback ${number} names ${describeCause(played, entry.operationId)}`,
  ]
}

const judgeCommand = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  if (step.operationId === undefined) {
    return []
  }
  const { status, doubtful, owner, roomName } = findOperation(played, step)
  const { kind, value, fault } = step.step
  const mayBeDoubtful = fault?.isUnclear && (kind === 'end' || step.reportedAt === undefined)
  const namesCommand = ({ to, reason }) => to === value && reason === getReason(number - 1)
  const isFinding = ({ source, type, operationId }) =>
    source === 'reconciliation' && type !== 'RoomObserved' && operationId === step.operationId
  return [
    step.hadEffect && status === 'rejected' && `command ${number} is rejected`,
    fault?.isUnclear && !step.hadEffect && status !== 'rejected' && !doubtful && `failed command ${number} is confirmed without a doubt`,
    doubtful && !mayBeDoubtful && `command ${number} is doubtful`,
    !step.hadEffect && played.record.history.some(isFinding) && `a finding names command ${number}`,
    step.hadEffect && kind === 'transfer' && !played.record.trail.items.some(namesCommand) && `the trail lacks command ${number}`,
    owner !== null && owner !== step.before.owner && `the owner before command ${number} is ${owner}`,
    roomName !== null && roomName !== step.before.roomName && `the title before command ${number} is ${roomName}`,
  ]
}

/** Lists what the record gets wrong. Steps are numbered from 1, and a command or a callback has the number of its step. */
export const listErrors = (played: PlayedStory): string[] =>
  [
    ...judgeFinalState(played),
    ...played.steps.flatMap((step, index) => [...judgeCallback(played, step, index + 1), ...judgeCommand(played, step, index + 1)]),
  ].filter(Boolean)

const listStepWarnings = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  const operation = findOperation(played, step)
  // If the room ends first, it depends on the lag of the room index whether a check precedes the late callback.
  const isUnverified = operation?.confirmation?.unverified && !step.step.fault?.callbackDelayMs
  return [
    findCallback(played, step)?.attribution === 'ambiguous' && `callback ${number} is ambiguous`,
    operation?.doubtful && `command ${number} is doubtful`,
    isUnverified && `command ${number} is unverified`,
  ]
}

/** Lists the doubts that the record shows to its readers. */
export const listWarnings = (played: PlayedStory): string[] => {
  const { trail, broadcasts, anomalies } = played.record
  // After a loss, the coverage gap depends on the losses in the other rooms.
  const overlapsGap = !findFault(played.story)?.losesCallback && broadcasts.some((broadcast) => broadcast.overlapsGap)
  return [
    ...played.steps.flatMap((step, index) => listStepWarnings(played, step, index + 1)),
    !trail.continuous && 'trail gap',
    broadcasts.some(({ uncertain }) => uncertain) && 'uncertain totals',
    overlapsGap && 'coverage gap',
    ...anomalies.map(({ kind }) => kind).toSorted(),
  ].filter(Boolean)
}

/** Returns one line for each story that is wrong or carries a warning. */
export const describeResults = (stories: readonly PlayedStory[]): string[] =>
  stories.flatMap((played) => {
    const [errors, warnings] = [listErrors(played), listWarnings(played)]
    const results = [errors.length > 0 && `WRONG: ${errors.join('; ')}`, warnings.length > 0 && `warns: ${warnings.join('; ')}`]
    return results.some(Boolean) ? [[describeStory(played.story), ...results].filter(Boolean).join(' | ')] : []
  })
