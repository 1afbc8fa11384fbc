/** Works out what the vendor showed the ledger in a story. No record can be blamed for a value that it was never shown. */
import type { PlayedStep, PlayedStory } from './play.js'
import type { Room } from './stories.js'

export type Field = 'status' | 'owner' | 'roomName'

const kindsByField = { status: [], owner: ['transfer'], roomName: ['rename'] }
const graceMs = 10_000

export const getTrueValue = (room: Room, field: Field): string => {
  const status = room.isOpen ? 'active' : 'destroyed'
  return field === 'status' ? status : room[field]
}

export const hasCallback = ({ reportedAt }: PlayedStep): boolean => reportedAt !== undefined

export const isLost = (played: PlayedStep): boolean => played.hadEffect && !hasCallback(played)

/** True if the vendor responded with OK, and the room then had the requested value. */
export const hasTrueOk = ({ step: { who, kind, fault }, before }: PlayedStep): boolean =>
  who === 'staff' && before.isOpen !== (kind === 'open') && !fault?.isUnclear && !fault?.hasNoEffect

/** An ignored command looks like one whose callback was lost, and so does a callback that misses the grace period. */
const looksLost = (played: PlayedStep): boolean => {
  const { hasNoEffect, isUnclear, callbackDelayMs = 0 } = played.step.fault ?? {}
  return isLost(played) || (hasNoEffect === true && !isUnclear) || callbackDelayMs > graceMs
}

export const hasLoss = ({ steps }: PlayedStory): boolean => steps.some((played) => looksLost(played) || played.step.fault?.losesCallback)

export const isConcernedByLoss = ({ steps }: PlayedStory, field: Field): boolean =>
  steps.some((played) => looksLost(played) && ['end', 'open', ...kindsByField[field]].includes(played.step.kind))

/** True if a callback, a read, or an OK showed the value that the field had after the step with this index. */
export const wasEverShown = ({ steps, readTimes, conditions }: PlayedStory, index: number, field: Field): boolean => {
  const setsField = ({ step }: PlayedStep): boolean => ['end', 'open', ...kindsByField[field]].includes(step.kind)
  const changesField = (played: PlayedStep): boolean => played.hadEffect && setsField(played)
  const first = steps.findLastIndex((played, other) => other <= index && changesField(played))
  if (first < 0) {
    return true
  }
  const next = steps.find((played, other) => other > index && changesField(played))
  const period = steps.slice(first, next && steps.indexOf(next))
  const showsField = (played: PlayedStep): boolean => field === 'status' || setsField(played)
  // A destroy callback has the room's last values, and a transfer's has the previous owner.
  const showsPreviousValue = next && (field === 'status' || next.step.kind === 'end' || field === 'owner')
  const listsField = conditions.listsEveryField && field === 'roomName'
  return (
    period.some((played) => showsField(played) && (hasCallback(played) || hasTrueOk(played))) ||
    period.some((played) => listsField && played.step.kind === 'rename' && hasCallback(played)) ||
    (showsPreviousValue && hasCallback(next)) ||
    (field === 'status' && next !== undefined && hasTrueOk(next)) ||
    readTimes.some((time) => time > steps[first].at && time < (next?.at ?? Infinity))
  )
}

/** True for a command that only undid an unseen change. It leaves the same evidence as a command that changed nothing. */
export const looksHarmless = (played: PlayedStory, index: number): boolean => {
  const { kind, value } = played.steps[index].step
  const field = kind === 'transfer' ? 'owner' : 'roomName'
  const lastShown = played.steps.findLast((_, other) => other < index && wasEverShown(played, other, field))
  return value !== undefined && (lastShown?.after ?? played.steps[0].before)[field] === value
}

/** True if an end and the next opening were both lost. The ledger can then take the two broadcasts for one. */
export const hasUnseenReopening = ({ steps }: PlayedStory): boolean => {
  const changes = steps.filter(({ hadEffect }) => hadEffect)
  return changes.some((played, index) => played.step.kind === 'open' && isLost(played) && isLost(changes[index - 1]))
}

/** True if a host opened and ended a broadcast of which nothing was shown. The next one then gets its number. */
export const hasUnseenBroadcast = ({ steps, readTimes }: PlayedStory): boolean =>
  steps.slice(1).some((end, index) => {
    const start = steps[index]
    const wasRead = readTimes.some((time) => start.at < time && time < end.at)
    return start.step.kind === 'open' && end.step.kind === 'end' && end.step.who === 'host' && isLost(start) && isLost(end) && !wasRead
  })
