import type { Logger } from 'pino'
import type { ConsumerRecord, ConsumerRegistration, ConsumerStore } from '#feed'
import type { JsonObject } from '#store'
import { maxConsumersPerOwner, type ConsumerRegistrationRequest } from '../../consumers/registry.js'
import {
  callbackStartCursor,
  createCallbackSource,
  resolveCallbackCursor,
  toCallbackCursor,
  type CallbackSourceDeps,
} from './callback-source.js'
import { getDeliveryState } from '../engine/delivery-loop.js'
import { getStreamsWithBacklog } from '../engine/delivery-state.js'
import type { Predecessor } from './forward-target.js'

/** Stored as the push settings of a target's registration. */
type TargetSettings = {
  /** Whether the latest start had the target's URL. Releases up to 0.7.0 did not record this. */
  readonly state?: 'active' | 'removed' | 'replaced'
  readonly predecessors?: readonly Predecessor[]
  /** Whether callbacks were waiting in the inbox when the target was removed. Releases up to 0.9.0 did not record this. */
  readonly hadInboxBacklog?: boolean
}

export const getTargetSettings = ({ push }: ConsumerRegistration): TargetSettings => push ?? {}

/** What the service knows about the time before this start. */
export interface StartHistory {
  /** Returns the time of the previous start in Unix milliseconds, or 0 if it is unknown. */
  readonly readPreviousStart: () => Promise<number>
  /** Returns true if an earlier process left callbacks in the inbox that the target has not accepted. */
  readonly hasInboxBacklog: (target: string) => boolean
}

interface RegistrationDeps extends CallbackSourceDeps, Partial<StartHistory> {
  readonly consumers: ConsumerStore
  readonly logger: Logger
}

type TargetRecord = Pick<ConsumerRecord, 'registration' | 'progress'>

const getName = ({ registration }: TargetRecord): string => registration.name
const getState = ({ registration }: TargetRecord): TargetSettings['state'] => getTargetSettings(registration).state
const getLastActivity = ({ savedAt, registration }: ConsumerRecord): number => Date.parse(savedAt ?? registration.createdAt)

/**
 * Records which targets this start has, and decides where each added target begins. All changes are one append, so neither a crash nor an
 * instance that starts at the same time can see half of a replacement.
 * @throws StoreUnavailableError
 */
export const registerTargets = async (deps: RegistrationDeps, names: readonly string[]): Promise<void> => {
  const { consumers, store, prefixes, logger } = deps

  // 1. Compare the targets with those of the previous start.
  const registry = await consumers.list()
  const knownTargets = (await Array.fromAsync(registry, ({ name }) => consumers.find(name))).filter((target) => target !== undefined)
  const findTarget = (name: string) => knownTargets.find((target) => getName(target) === name)
  const previousTargets = await selectPreviousTargets(deps, knownTargets, names)
  const removedTargets = previousTargets.filter((target) => !names.includes(getName(target)))
  const addedNames = names.filter((name) => !previousTargets.map(getName).includes(name))
  const excessNames = addedNames.filter((name) => !findTarget(name)).slice(Math.max(0, maxConsumersPerOwner - registry.length))
  const isSwap = removedTargets.length === 1 && addedNames.length === 1 && excessNames.length === 0
  const replacedTarget = isSwap ? removedTargets[0] : undefined

  // 2. Choose the starting points. A target that returns resumes, unless its backlog was handed over.
  const registrations: ConsumerRegistrationRequest[] = []
  for (const name of addedNames.filter((addedName) => !excessNames.includes(addedName))) {
    const target = findTarget(name)
    const request = { name, from: 'now', types: undefined, createdBy: null }
    if (replacedTarget) {
      const startingPoint = await chooseStartingPoint(deps, target, replacedTarget)
      registrations.push(...(startingPoint ? [{ ...request, ...startingPoint }] : []))
    } else if (!target || getState(target) === 'replaced') {
      const last = await store.last(prefixes)
      registrations.push({ ...request, cursor: last ? toCallbackCursor(last) : callbackStartCursor, push: { state: 'active' } })
    }
  }
  const updates = knownTargets.flatMap((target) => {
    const name = getName(target)
    const inactiveState = target === replacedTarget || getState(target) === 'replaced' ? 'replaced' : 'removed'
    const state = names.includes(name) ? 'active' : inactiveState
    const removal = state === 'removed' && { hadInboxBacklog: deps.hasInboxBacklog?.(name) ?? false }
    return state === getState(target) ? [] : { name, push: { state, ...removal } }
  })

  // 3. Warn before the append, because a later start no longer sees the removal.
  for (const target of replacedTarget ? [] : removedTargets) {
    await warnOfWaitingCallbacks(deps, target)
  }
  if (!(await consumers.changeAll(registry, { registrations, updates }))) {
    return registerTargets(deps, names)
  }
  if (replacedTarget) {
    logger.info({ target: addedNames[0] }, `The forwarding target ${addedNames[0]} replaces ${getName(replacedTarget)}`)
  }
  for (const name of excessNames) {
    logger.warn({ target: name }, `Too many forwarding targets are registered. Recorded callbacks will not be forwarded to ${name}`)
  }
}

/** A target of an older release has no state, but saved its progress with each attempt and at each shutdown for as long as it was in use. */
const selectPreviousTargets = async (
  { readPreviousStart }: RegistrationDeps,
  targets: readonly ConsumerRecord[],
  names: readonly string[],
): Promise<readonly ConsumerRecord[]> => {
  const hasUnknownState = targets.some((target) => getState(target) === undefined)
  const previousStart = hasUnknownState && readPreviousStart ? await readPreviousStart() : 0
  return targets.filter((target) =>
    getState(target) === undefined
      ? names.includes(getName(target)) || getLastActivity(target) >= previousStart
      : getState(target) === 'active',
  )
}

type StartingPoint = Pick<ConsumerRegistration, 'cursor' | 'standing' | 'push'>

/**
 * Decides where an added target begins if it takes the place of another. Returns undefined if it keeps its progress.
 * @param returning The added target, if an earlier start had its URL.
 */
const chooseStartingPoint = async (
  deps: CallbackSourceDeps,
  returning: ConsumerRecord | undefined,
  replaced: ConsumerRecord,
): Promise<StartingPoint | undefined> => {
  if (returning && getState(returning) === 'replaced') {
    return inheritProgress(replaced)
  }
  return returning && (await leftWithBacklog(deps, returning)) ? mergeProgress(deps, returning, replaced) : inheritProgress(replaced)
}

/** The removal is a target's latest event in the registry. The callbacks that were recorded after it are not the target's backlog. */
const leftWithBacklog = async (deps: CallbackSourceDeps, target: TargetRecord): Promise<boolean> =>
  getTargetSettings(target.registration).hadInboxBacklog || hasStoredBacklog(deps, target, target.registration.changedAtPosition)

/**
 * Returns true for a target whose URL was removed while callbacks were waiting for it, until they are delivered or skipped.
 * @throws StoreUnavailableError
 */
export const isStranded = async (deps: CallbackSourceDeps, target: TargetRecord): Promise<boolean> =>
  getState(target) === 'removed' && leftWithBacklog(deps, target)

/** The backlog is handed over, but not the backoff or the `Retry-After` that the old URL caused. */
const inheritProgress = (target: ConsumerRecord): StartingPoint => {
  const now = new Date().toISOString()
  const { place, lanes } = getDeliveryState(target)
  const dueLanes = Object.entries(lanes).map(([name, lane]) => [name, { ...lane, failures: Math.min(lane.failures, 1), retryAt: now }])
  const { predecessors = [] } = getTargetSettings(target.registration)
  return {
    cursor: place,
    standing: { lanes: Object.fromEntries(dueLanes) as JsonObject },
    push: { state: 'active', predecessors: [...predecessors, { name: getName(target), replacedAt: now }] },
  }
}

/** A target that returns with a backlog in place of another begins with the older of the two backlogs, so that neither is lost. */
const mergeProgress = async (deps: CallbackSourceDeps, returning: ConsumerRecord, replaced: ConsumerRecord): Promise<StartingPoint> => {
  const ownStart = await findBacklogStart(deps, returning)
  const inheritedStart = await findBacklogStart(deps, replaced)
  const progress = inheritedStart.position < ownStart.position ? { cursor: inheritedStart.cursor } : inheritProgress(returning)
  return { ...progress, push: { ...returning.registration.push, state: 'active' } }
}

/** Returns the point up to which the target has accepted every callback. */
const findBacklogStart = async (deps: CallbackSourceDeps, target: ConsumerRecord): Promise<{ cursor: string; position: bigint }> => {
  const state = getDeliveryState(target)
  const cursors = [state.place, ...Object.values(getStreamsWithBacklog(state)).map(({ after }) => after)]
  const points = await Array.fromAsync(cursors, async (cursor) => ({
    cursor,
    position: (await resolveCallbackCursor(deps, cursor)) ?? -1n,
  }))
  return points.reduce((oldest, point) => (point.position < oldest.position ? point : oldest))
}

const warnOfWaitingCallbacks = async (deps: RegistrationDeps, target: ConsumerRecord): Promise<void> => {
  const name = getName(target)
  if (deps.hasInboxBacklog?.(name) || (await hasStoredBacklog(deps, target))) {
    deps.logger.warn(
      { target: name },
      `Callbacks are still waiting for ${name}, which is no longer in LIVE_CALLBACK_FORWARD_URL. To deliver them, add its URL again. To hand them to another URL, replace only that one in a later restart`,
    )
  }
}

/** @param before Counts only the unread callbacks before this log position. */
const hasStoredBacklog = async (deps: CallbackSourceDeps, target: TargetRecord, before?: bigint): Promise<boolean> => {
  const state = getDeliveryState(target)
  if (Object.keys(getStreamsWithBacklog(state)).length > 0 || (await resolveCallbackCursor(deps, state.place)) === undefined) {
    return true
  }
  const source = createCallbackSource(deps, { name: getName(target), ...getTargetSettings(target.registration) })
  const { signal } = new AbortController()
  for (let after = state.place; ;) {
    const { items, cursor } = await source.read({ after, limit: 500, waitMs: 0, signal })
    if (items[0]) {
      return before === undefined || ((await resolveCallbackCursor(deps, items[0].cursor)) ?? -1n) < before
    }
    if (cursor === after || (before !== undefined && ((await resolveCallbackCursor(deps, cursor)) ?? -1n) >= before)) {
      return false
    }
    after = cursor
  }
}
