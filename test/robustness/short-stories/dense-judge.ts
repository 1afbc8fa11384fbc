/**
 * Compares the record of a dense story with what really happened. Every statement must be right or marked. A change whose callback was lost
 * may be dated 1.5 s off, and what the vendor never showed is exempt.
 */
import { readFileSync } from 'node:fs'
import { expect } from 'vitest'
import { getTrueValue, hasCallback, hasTrueOk, isLost, looksHarmless, wasEverShown, type Field } from './evidence.js'
import { describeCause, findCallback, findOperation, judgeInitiators } from './judge.js'
import { getReason, type PlayedStep, type PlayedStory } from './play.js'
import { describeStory, findFault } from './stories.js'

const toleranceMs = 1_500

interface TrueBroadcast {
  readonly number: number
  /** The first broadcast has no such step. */
  readonly opening: PlayedStep | undefined
  readonly ending: PlayedStep | undefined
  readonly steps: readonly PlayedStep[]
}

const listTrueBroadcasts = ({ steps }: PlayedStory): TrueBroadcast[] =>
  Array.from({ length: steps.at(-1).life }, (_, index) => {
    const own = steps.filter((played) => played.life === index + 1 && (played.hadEffect || hasTrueOk(played)))
    const [opening, ending] = ['open', 'end'].map((kind) => own.find(({ step }) => step.kind === kind))
    return { number: index + 1, opening, ending, steps: own }
  })

const wasReported = (played: PlayedStep): boolean => hasCallback(played) || hasTrueOk(played)

/** The vendor responded with OK and did nothing. The ledger cannot tell that from a change whose callback was lost. */
const hasFalseOk = ({ step: { fault } }: PlayedStep): boolean => fault?.hasNoEffect === true && !fault.isUnclear

/** True if a false OK up to this step showed a value for the field. */
const wasFalselyShown = ({ steps }: PlayedStory, index: number, field: Field): boolean =>
  steps.slice(0, index + 1).some((played) => hasFalseOk(played) && setsField(played, field))

const setsField = ({ step }: PlayedStep, field: Field): boolean =>
  ['end', 'open', { owner: 'transfer', roomName: 'rename' }[field]].includes(step.kind)

const getClockErrorMs = ({ conditions }: PlayedStory): number => (conditions.vendorClockLeadMs ? toleranceMs : 0)

const wasRead = ({ readTimes }: PlayedStory, from = -Infinity, to = Infinity): boolean => readTimes.some((time) => from < time && time < to)

/** True if the ledger was shown that the broadcast is another one than the broadcast before it. */
const wasReopeningShown = (played: PlayedStory, previous: TrueBroadcast, { opening, ending, steps }: TrueBroadcast): boolean => {
  const isInSameSecond = Math.floor(opening.at / 1000) === Math.floor((previous.opening?.at ?? 0) / 1000)
  // A read that finds the room gone just before a destroy callback may have seen that destroy.
  const wasEndShown =
    wasReported(previous.ending) || wasRead(played, previous.ending.at, Math.min(opening.at, (ending?.at ?? Infinity) - 2 * toleranceMs))
  const wasLifeRead = wasRead(played, opening.at, ending?.at)
  return wasReported(opening) || (wasLifeRead && !isInSameSecond) || (wasEndShown && (wasLifeRead || steps.some(wasReported)))
}

const isNearVagueChange = ({ steps }: PlayedStory, time: number, field: Field): boolean =>
  steps.some(
    (played) =>
      setsField(played, field) &&
      (isLost(played) || hasFalseOk(played) || played.step.isRounded) &&
      Math.abs(played.at - time) <= toleranceMs,
  )

const judgeRoom = (played: PlayedStory, index: number, room, time: number): (string | false)[] => {
  const { after } = played.steps[index]
  const fields: Field[] = after.isOpen ? ['status', 'owner', 'roomName'] : ['status']
  return fields.map((field) => {
    const recorded = { status: room.status, owner: room.owner, roomName: room.info.roomName ?? null }[field]
    const isMarked = recorded === null || (room.uncertain ?? []).some((period) => [field, 'status'].includes(period.field))
    const isUndone = played.steps.slice(index + 1).some((later) => later.hadEffect && setsField(later, field))
    const isExempt =
      !wasEverShown(played, index, field) || isNearVagueChange(played, time, field) || (isUndone && wasFalselyShown(played, index, field))
    const name = time === Infinity ? 'at the end' : `after step ${index + 1}`
    return recorded !== getTrueValue(after, field) && !isMarked && !isExempt && `the ${field} ${name} is ${recorded}`
  })
}

const isUncertain = ({ record }: PlayedStory, life: number): boolean => record.broadcasts.find((each) => each.life === life).uncertain

const judgeCallback = (played: PlayedStory, step: PlayedStep, number: number): (string | false)[] => {
  if (!hasCallback(step)) {
    return []
  }
  const entry = findCallback(played, step)
  const opening = played.steps.find((other) => other.life === step.life && other.hadEffect)
  // A lost callback does not undo a received one.
  const mustTakeEffect =
    getClockErrorMs(played) === 0 && played.steps.filter(isLost).length < 2 && Math.floor(opening.at / 1000) < Math.floor(step.at / 1000)
  return [
    entry.afterDestroy && (mustTakeEffect || !isUncertain(played, entry.life)) && `callback ${number} has no effect`,
    entry.operationId !== step.operationId &&
      entry.attribution !== 'ambiguous' &&
      `callback ${number} names ${describeCause(played, entry.operationId)}`,
  ]
}

/** A check also adds the values that were unknown, which nobody has changed. */
const judgeFindings = (played: PlayedStory): (string | false)[] =>
  [...played.record.history, ...played.record.trail.items].map(({ source, type, changes, operationId, attribution }) => {
    const reportsChange = type !== 'RoomObserved' || changes.some(({ before }) => before !== null)
    const isCertain = source === 'reconciliation' && reportsChange && attribution === 'unique'
    return isCertain && `a finding names ${describeCause(played, operationId)} as certain`
  })

const judgeCommand = (played: PlayedStory, step: PlayedStep, index: number): (string | false)[] => {
  if (step.operationId === undefined) {
    return []
  }
  const name = `command ${index + 1}`
  const operation = findOperation(played, step)
  const { status, doubtful } = operation
  const { kind, value, fault } = step.step
  const isInTrail = played.record.trail.items.some(
    ({ to, reason, attribution }) => to === value && (reason === getReason(index) || attribution === 'ambiguous'),
  )
  const belongsInTrail = kind === 'transfer' && step.hadEffect && wasReported(step) && !looksHarmless(played, index)
  const lastOpenIndex = played.steps.findLastIndex(({ after }, other) => other < index && after.isOpen)
  // The values are those before the callback that the command was credited with, and that link is marked.
  const hasForeignCallback = played.steps.some(
    (other) => other !== step && hasCallback(other) && findCallback(played, other).operationId === step.operationId,
  )
  // Without its own callback, a command is dated by our clock.
  const isWithinClockError = (field: Field): boolean =>
    (!hasCallback(step) || findCallback(played, step).operationId !== step.operationId) &&
    played.steps.some((other) => other !== step && setsField(other, field) && Math.abs(other.at - step.at) <= getClockErrorMs(played))
  const isEarlierValueWrong = (field: Field): boolean =>
    operation[field] !== null &&
    operation[field] !== step.before[field] &&
    wasEverShown(played, lastOpenIndex, field) &&
    !wasFalselyShown(played, index - 1, field) &&
    !hasForeignCallback &&
    !isWithinClockError(field)
  return [
    step.hadEffect && status === 'rejected' && !doubtful && `${name} is rejected`,
    fault?.hasNoEffect && fault.isUnclear && status !== 'rejected' && !doubtful && `failed ${name} is confirmed without a doubt`,
    belongsInTrail && !isInTrail && `the trail lacks ${name}`,
    isEarlierValueWrong('owner') && `the owner before ${name} is ${operation.owner}`,
    isEarlierValueWrong('roomName') && `the title before ${name} is ${operation.roomName}`,
  ]
}

const isSameStart = ({ startedAt, life }, { opening, number }: TrueBroadcast): boolean => {
  const roundTime = (time: number): number => (opening.step.isRounded ? Math.floor(time / 1000) : time)
  return opening ? roundTime(Date.parse(startedAt)) === roundTime(opening.at) : life === number
}

/** A broadcast without a mark must be a true one, or several whose breaks were never shown. */
const judgeCertainBroadcast = (played: PlayedStory, recorded, truths: readonly TrueBroadcast[]): (string | false)[] => {
  const name = `broadcast ${recorded.life}`
  const last = truths.find(({ ending }) => (ending ? Date.parse(recorded.endedAt) === ending.at : recorded.status === 'live'))
  const first = truths.findLast((truth) => truth.number <= last?.number && isSameStart(recorded, truth))
  if (!first) {
    return [`${name} has a wrong start or end`]
  }
  const merged = truths.slice(first.number - 1, last.number)
  const shownOwners = merged
    .flatMap(({ steps }) => steps)
    .filter((step) => step.step.kind === 'transfer' && step.hadEffect && wasReported(step))
    .map(({ after }) => after.owner)
  return [
    merged.slice(1).some((truth, index) => wasReopeningShown(played, merged[index], truth)) && `${name} hides a break`,
    shownOwners.some((owner) => !recorded.owners.some(({ account }) => account === owner)) && `${name} lacks an owner`,
  ]
}

const judgeEnding = (played: PlayedStory, { life, ending, endedAt }): string | false => {
  // The callback that names the ending's author can be dated after a finding that has ended the broadcast within bounds.
  const isEnd = (step: PlayedStep): boolean =>
    endedAt ? step.at === Date.parse(endedAt) : step.step.kind === 'end' && step.life === life && hasCallback(step)
  const step = played.steps.find((other) => other.hadEffect && isEnd(other))
  const isClaimed = ending && ending.kind !== 'unknown' && ending.attribution !== 'ambiguous'
  const isRight = step && ending.operationId === step.operationId && ending.kind === (step.operationId ? 'command' : 'owner')
  return isClaimed && !isRight && `broadcast ${life} was ended by ${ending.kind}, ${describeCause(played, ending.operationId)}`
}

/** A broadcast that was shown has a row, or the row that stands for it is marked. */
const judgeTrueBroadcast = (played: PlayedStory, truth: TrueBroadcast, previous: TrueBroadcast): string | false => {
  const { broadcasts } = played.record
  const toMs = (time: string | null | undefined, fallback: number): number => (time ? Date.parse(time) : fallback)
  const overlaps = ({ startedAt, startedWithin, endedAt, endedWithin }): boolean =>
    toMs(startedAt ?? startedWithin.after, 0) <= (truth.ending?.at ?? Infinity) + toleranceMs &&
    toMs(endedAt ?? endedWithin?.by, Infinity) >= previous.ending.at - toleranceMs
  const hasRow = broadcasts.some((recorded) => (recorded.uncertain ? overlaps(recorded) : isSameStart(recorded, truth)))
  return wasReopeningShown(played, previous, truth) && !hasRow && `true broadcast ${truth.number} is missing`
}

const judgeBroadcasts = (played: PlayedStory): (string | false)[] => {
  const { broadcasts } = played.record
  const truths = listTrueBroadcasts(played)
  // A false OK to a create or a destroy shows a break that never was. The broadcasts around it must be marked.
  const falseBreaks = played.steps.filter((step) => hasFalseOk(step) && ['open', 'end'].includes(step.step.kind))
  return [
    // A wrong clock can split a broadcast in two, which are then marked.
    broadcasts.length > truths.length + falseBreaks.length && getClockErrorMs(played) === 0 && 'a broadcast never was',
    ...broadcasts.flatMap((recorded) => (recorded.uncertain ? [] : judgeCertainBroadcast(played, recorded, truths))),
    ...broadcasts.map((recorded) => judgeEnding(played, recorded)),
    ...truths.slice(1).map((truth, index) => judgeTrueBroadcast(played, truth, truths[index])),
  ]
}

/** Lists what the record gets wrong without a mark. Steps are numbered from 1, and a command or a callback has the number of its step. */
export const listWrongResults = (played: PlayedStory): string[] => {
  const { steps, record } = played
  const errors = [
    ...steps.flatMap(({ lookupAt }, index) => judgeRoom(played, index, record.roomsAfterSteps[index], lookupAt)),
    ...judgeRoom(played, steps.length - 1, record.room, Infinity),
    ...judgeFindings(played),
    ...judgeInitiators(played),
    ...steps.flatMap((step, index) => [...judgeCallback(played, step, index + 1), ...judgeCommand(played, step, index)]),
    ...judgeBroadcasts(played),
  ]
  return [...new Set(errors.filter(Boolean))]
}

/** Each line has the conditions, a story, and what the record gets wrong. The README explains these results. */
const knownErrors = readFileSync(new URL('results/dense-errors.txt', import.meta.url), 'utf8')
  .trim()
  .split('\n')

/**
 * Checks that every story is right or marked, and that no story without a fault has an uncertain broadcast or a doubtful command. The
 * stories in `results/dense-errors.txt` must have exactly the errors that it lists.
 */
export const expectTrueOrMarked = async (stories: AsyncIterable<PlayedStory> | Iterable<PlayedStory>): Promise<void> => {
  const lines: string[] = []
  const expectedLines: string[] = []
  let count = 0
  for await (const played of stories) {
    const { broadcasts, operations } = played.record
    const isMarked = broadcasts.some(({ uncertain }) => uncertain) || operations.some(({ doubtful }) => doubtful)
    const errors = [...listWrongResults(played), ...(isMarked && !findFault(played.story) ? ['marked without a fault'] : [])]
    const name = `${JSON.stringify(played.conditions)} ${describeStory(played.story)}: `
    lines.push(...errors.map((error) => name + error))
    expectedLines.push(...knownErrors.filter((line) => line.startsWith(name)))
    count += 1
  }
  expect(lines).toEqual(expectedLines)
  expect(count).toBeGreaterThan(50)
}
