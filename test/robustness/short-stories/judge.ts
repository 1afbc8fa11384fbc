/** Compares the record of a story with what really happened. */
import { expect } from 'vitest'
import {
  getTrueValue,
  hasLoss,
  hasUnseenBroadcast,
  hasUnseenReopening,
  isConcernedByLoss,
  isLost,
  looksHarmless,
  wasEverShown,
  type Field,
} from './evidence.js'
import { getReason, lookupDelayMs, type PlayedStep, type PlayedStory } from './play.js'
import { describeStory, findFault } from './stories.js'

const factTypes = { transfer: 'OwnerChanged', rename: 'RoomUpdated', end: 'RoomDestroyed', open: 'RoomCreated' }

export const describeCause = ({ steps }: PlayedStory, operationId: string | undefined): string =>
  operationId === undefined ? 'no command' : `command ${steps.findIndex((step) => step.operationId === operationId) + 1}`

export const findOperation = ({ record }: PlayedStory, { operationId }: PlayedStep) =>
  record.operations.find((operation) => operation.operationId === operationId)

export const findCallback = ({ record }: PlayedStory, { step, at, reportedAt }: PlayedStep) =>
  record.history.find(({ source, type, occurredAt, timeSource, actor }) => {
    if (source !== 'callback' || type !== factTypes[step.kind]) {
      return false
    }
    if (step.isRounded) {
      const isOfActor = (actor.kind === 'apiClient') === (step.who === 'staff')
      return timeSource === 'createTime' && isOfActor && Math.floor(Date.parse(occurredAt) / 1000) === Math.floor(at / 1000)
    }
    return reportedAt === null ? timeSource === 'received' : occurredAt === reportedAt
  })

const isSameField = (step: PlayedStep, other: PlayedStep): boolean =>
  step.step.kind === other.step.kind || ['end', 'open'].includes(other.step.kind)

const judgeField = (played: PlayedStory, index: number, field: Field, room, name: string): string | false => {
  const recorded = { status: room.status, owner: room.owner, roomName: room.info.roomName ?? null }[field]
  const isMarked = recorded === null || (room.uncertain ?? []).some((period) => [field, 'status'].includes(period.field))
  if (isMarked) {
    return !isConcernedByLoss(played, field) && `the ${field} ${name} is uncertain`
  }
  const isRight = recorded === getTrueValue(played.steps[index].after, field)
  return !isRight && wasEverShown(played, index, field) && `the ${field} ${name} is ${recorded}`
}

/** The owner and the title of a room that has ended are judged only through its last step. */
const judgeRoom = (played: PlayedStory, index: number, room, name: string): (string | false)[] => {
  const fields: Field[] = played.steps[index].after.isOpen ? ['status', 'owner', 'roomName'] : ['status']
  return fields.map((field) => judgeField(played, index, field, room, name))
}

const judgeRooms = (played: PlayedStory): (string | false)[] => {
  const { steps, record } = played
  const { after } = steps.at(-1)
  const lastOpenIndex = steps.findLastIndex((step) => step.after.isOpen)
  const knowsLastOwner = lastOpenIndex < 0 || wasEverShown(played, lastOpenIndex, 'owner')
  // A quick next step leaves no time for a lookup.
  const hasLookup = (index: number): boolean => (steps[index + 1]?.at ?? Infinity) > steps[index].at + lookupDelayMs
  return [
    ...steps.flatMap((_, index) =>
      hasLookup(index) ? judgeRoom(played, index, record.roomsAfterSteps[index], `after step ${index + 1}`) : [],
    ),
    ...judgeRoom(played, steps.length - 1, record.room, 'at the end'),
    !after.isOpen && knowsLastOwner && record.room.owner !== after.owner && `the last owner is ${record.room.owner}`,
  ]
}

/** A wrong credit passes only as `ambiguous`, in a story with a loss. */
const mayBeWrong = (played: PlayedStory, attribution: string | undefined): boolean => attribution === 'ambiguous' && hasLoss(played)

const judgeCallback = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  if (step.reportedAt === undefined) {
    return []
  }
  const entry = findCallback(played, step)
  const tookEffect = entry && !entry.afterDestroy && (entry.life === step.life || hasUnseenReopening(played) || hasUnseenBroadcast(played))
  const isMiscredited = entry && entry.operationId !== step.operationId && !mayBeWrong(played, entry.attribution)
  return [
    !tookEffect && `callback ${number} is not in its broadcast`,
    isMiscredited && `callback ${number} names ${describeCause(played, entry.operationId)}`,
  ]
}

/** A check also adds the values that were unknown, which nobody has changed. */
const reportsChange = ({ type, changes }): boolean => type !== 'RoomObserved' || changes.some(({ before }) => before !== null)

/** Only a callback makes a credit certain. */
const judgeFindings = (played: PlayedStory): string[] => {
  const { history, trail } = played.record
  return [...history.filter(reportsChange), ...trail.items].flatMap(({ source, operationId, attribution }) => {
    const hadEffect = played.steps.some((step) => step.operationId === operationId && step.hadEffect)
    const isRight = attribution === 'ambiguous' && hadEffect
    const isWrong = source === 'reconciliation' && operationId !== undefined && !isRight && !mayBeWrong(played, attribution)
    return isWrong ? [`a finding names ${describeCause(played, operationId)} as ${attribution}`] : []
  })
}

const judgeStatus = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  const { status, doubtful, confirmation } = findOperation(played, step)
  const { kind, fault } = step.step
  const isRejected = status === 'rejected'
  const laterSteps = played.steps.slice(number).filter((later) => isSameField(step, later))
  if (fault?.hasNoEffect && !fault.isUnclear) {
    // A later step can hide that the vendor did nothing.
    const isMarked = laterSteps.length > 0 && confirmation?.attribution === 'ambiguous'
    return [
      !isRejected && !isMarked && `ignored command ${number} is confirmed without a mark`,
      isRejected && !doubtful && `ignored command ${number} is rejected without a doubt`,
    ]
  }
  // A change that was undone unseen leaves the same evidence as a command that the vendor ignored.
  const mayLookIgnored = step.reportedAt === undefined && laterSteps.some((later) => later.step.fault?.losesCallback)
  // Only a check can reject a command with an unclear response, and a read cannot exclude such a change.
  const mayRejectionBeDoubtful = mayLookIgnored || (fault?.isUnclear && !step.hadEffect)
  const mayBeDoubtful = isRejected ? mayRejectionBeDoubtful : fault?.isUnclear && (kind === 'end' || step.reportedAt === undefined)
  const isCertain = confirmation?.attribution === 'unique'
  return [
    step.hadEffect && isRejected && !doubtful && `command ${number} is rejected`,
    fault?.isUnclear && !step.hadEffect && !isRejected && !doubtful && `failed command ${number} is confirmed without a doubt`,
    doubtful && !mayBeDoubtful && `command ${number} is doubtful`,
    isLost(step) && isCertain && !looksHarmless(played, number - 1) && `command ${number} is certain without its callback`,
  ]
}

const judgeCommand = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  if (step.operationId === undefined) {
    return []
  }
  const operation = findOperation(played, step)
  const namesCommand = ({ to, reason }) => to === step.step.value && reason === getReason(number - 1)
  const belongsInTrail = step.hadEffect && step.step.kind === 'transfer' && !looksHarmless(played, number - 1)
  // A room that has ended keeps the values of its last step.
  const lastOpenIndex = played.steps.findLastIndex(({ after }, index) => index < number - 1 && after.isOpen)
  const isEarlierValueWrong = (field: Field): boolean =>
    operation[field] !== null && operation[field] !== step.before[field] && wasEverShown(played, lastOpenIndex, field)
  return [
    ...judgeStatus(played, step, number),
    belongsInTrail && !played.record.trail.items.some(namesCommand) && `the trail lacks command ${number}`,
    isEarlierValueWrong('owner') && `the owner before command ${number} is ${operation.owner}`,
    isEarlierValueWrong('roomName') && `the title before command ${number} is ${operation.roomName}`,
  ]
}

/** Only staff and hosts act in a story, so nobody may be accused of an outside action. */
export const judgeInitiators = (played: PlayedStory): (string | false)[] => {
  const { trail, broadcasts, anomalies } = played.record
  const kinds = [...trail.items.map(({ initiator }) => initiator), ...broadcasts.map(({ ending }) => ending?.kind)]
  const hasOutsider = kinds.includes('other') || anomalies.some(({ kind }) => kind === 'outside-action')
  return [
    hasOutsider && 'an outsider is accused',
    ...played.steps.map((step, index) => {
      const eventId = step.reportedAt === undefined ? undefined : findCallback(played, step)?.eventId
      const { initiator, attribution } = trail.items.find((item) => item.eventId === eventId && item.link !== 'inferred') ?? {}
      const isRight = initiator === undefined || initiator === (step.operationId ? 'command' : 'owner')
      return !isRight && attribution !== 'ambiguous' && `the initiator of step ${index + 1} is ${initiator}`
    }),
  ]
}

/** Lists what the record gets wrong. Steps are numbered from 1, and a command or a callback has the number of its step. */
export const listErrors = (played: PlayedStory): string[] => {
  const errors = [
    ...judgeRooms(played),
    ...judgeFindings(played),
    ...judgeInitiators(played),
    ...played.steps.flatMap((step, index) => [...judgeCallback(played, step, index + 1), ...judgeCommand(played, step, index + 1)]),
  ]
  return [...new Set(errors.filter(Boolean))]
}

const listStepWarnings = (played: PlayedStory, step: PlayedStep, number: number): string[] => {
  const operation = findOperation(played, step)
  return [
    findCallback(played, step)?.attribution === 'ambiguous' && `callback ${number} is ambiguous`,
    operation?.doubtful && `command ${number} is doubtful`,
    operation?.confirmation?.unverified && `command ${number} is unverified`,
  ]
}

/** Lists the doubts that the record shows to its readers. */
export const listWarnings = (played: PlayedStory): string[] => {
  const { trail, broadcasts, anomalies } = played.record
  // After a loss, the coverage gap depends on the losses in the other rooms.
  const overlapsGap = !hasLoss(played) && broadcasts.some((broadcast) => broadcast.overlapsGap)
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

/** Checks that every story is right or marked, and that no story without a fault has a warning. */
export const expectRightOrMarked = (stories: readonly PlayedStory[]): void => {
  expect(stories.flatMap((played) => listErrors(played).map((error) => `${describeStory(played.story)}: ${error}`))).toEqual([])
  expect(describeResults(stories.filter(({ story }) => !findFault(story)))).toEqual([])
}
