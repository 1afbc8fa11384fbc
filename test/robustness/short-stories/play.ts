/** Plays stories, each in a room of its own, and collects what happened and what the ledger recorded. */
import { graceMs, type Conditions } from '../true-record/deployment.js'
import type { UntidyVendor } from '../true-record/untidy-vendor.js'
import { applyStep, newRoom, type Room, type Step, type Story } from './stories.js'

/** A ledger and its vendor. `on-service.ts` has the real service, and `in-process.ts` only its decisions. */
export interface Stage {
  readonly vendor: UntidyVendor
  /** Returns the operation's ID. */
  sendCommand(roomId: string, step: Step, reason: string): Promise<string>
  hasOpenOperations(roomId: string): Promise<boolean>
  checkRoom(roomId: string): Promise<void>
  /** Returns the API's responses about the room. `roomsAfterSteps` has the room at each of `times`. */
  readRecord(roomId: string, times: readonly number[]): Promise<ReturnType<typeof JSON.parse>>
}

export interface StoryConditions extends Pick<Conditions, 'engine'> {
  readonly vendorClockLeadMs?: number
  /** An update callback lists every field, instead of only the changed one. */
  readonly listsEveryField?: boolean
  /** Only EventStoreDB can have two. Default: 1. */
  readonly instanceCount?: number
  /** Default: 30 s. */
  readonly confirmationTimeoutMs?: number
  /** The lost callbacks arrive after all, once every command has been resolved. */
  readonly deliversLostCallbacks?: boolean
}

/** What really happened in one step. */
export interface PlayedStep {
  readonly step: Step
  readonly before: Room
  readonly after: Room
  /** When the step took effect, or else began, in Unix milliseconds on the vendor's clock. */
  at: number
  /** When the room is looked up after the step. */
  lookupAt?: number
  readonly hadEffect: boolean
  /** The number of the broadcast. */
  readonly life: number
  readonly operationId?: string
  /** The `EventTime` that the ledger received for the step's callback. Null if it had none. */
  readonly reportedAt?: string | null
  /** Delivers the step's lost callback. */
  readonly deliverLostCallback?: () => Promise<void>
}

export interface PlayedStory {
  readonly story: Story
  readonly steps: readonly PlayedStep[]
  readonly conditions: StoryConditions
  /** When the vendor responded to a read of the room. */
  readonly readTimes: readonly number[]
  readonly record: Awaited<ReturnType<Stage['readRecord']>>
}

const defaultPauseMs = 4_000
/** The room is looked up this long after each step, which is beyond the error of the ledger's estimate of the vendor's clock. */
export const lookupDelayMs = 2_000
/** A change is then never dated in the millisecond of its request. */
const writeLatencyMs = 10
/**
 * The latencies of the first reads after each step. They keep the checks from racing a callback or the next step, which would make the
 * results vary. The third check for a failed command begins within 2.5 s, which is too early to reject it, and the fourth after about 5 s.
 */
const readLatenciesMs = [200, 0, 1_200]

export const getReason = (index: number): string => `step ${index + 1}`

const actAsHost = ({ vendor }: Stage, roomId: string, { kind, value }: Step): void => {
  const life = vendor.findOpenLife(roomId)
  const actions = {
    transfer: () => vendor.transfer(life, value),
    rename: () => vendor.update(life, { RoomName: value }),
    end: () => vendor.destroy(life),
    open: () => vendor.create(roomId, newRoom.owner, newRoom.owner, { RoomName: newRoom.roomName }),
  }
  actions[kind]()
}

const prepareVendor = ({ vendor }: Stage, roomId: string, { who, fault, isReportedAnyway }: Step, hadEffect: boolean): void => {
  const setMembership = (rooms: Set<string>, isMember: boolean | undefined) => (isMember ? rooms.add(roomId) : rooms.delete(roomId))
  setMembership(vendor.failingRooms, fault?.isUnclear && !hadEffect)
  setMembership(vendor.unclearRooms, fault?.isUnclear && hadEffect)
  setMembership(vendor.ignoringRooms, who === 'staff' && !hadEffect && !isReportedAnyway)
  setMembership(vendor.unreadableRooms, fault?.breaksReads)
}

/** Applies the fault of a room's current step to its callback. Returns the current steps, by room. */
const interceptCallbacks = ({ vendor }: Stage, { listsEveryField }: StoryConditions): Map<string, PlayedStep> => {
  const currentSteps = new Map<string, PlayedStep>()
  const sentBodies = new Set<string>()
  const { deliver } = vendor
  vendor.deliver = async (sentBody) => {
    const played = currentSteps.get(sentBody.RoomId)
    if (!played) {
      return deliver(sentBody)
    }
    played.at = sentBody.EventTime
    const { losesCallback, callbackDelayMs, eventTimeErrorMs = played.step.isRounded ? null : 0 } = played.step.fault ?? {}
    const body = { ...sentBody, EventTime: eventTimeErrorMs === null ? undefined : sentBody.EventTime + eventTimeErrorMs }
    if (played.step.kind === 'rename' && !listsEveryField) {
      body.RoomInfo = { RoomId: body.RoomId, RoomName: body.RoomInfo.RoomName }
    }
    if (played.step.kind === 'end') {
      body.RoomInfo = { ...body.RoomInfo, RoomName: played.before.roomName }
    }
    const deliverBody = async (): Promise<void> => {
      played.reportedAt = body.EventTime === undefined ? null : new Date(body.EventTime).toISOString()
      await deliver(body)
    }
    // Two rounded creates in one second can have the same body. The second then counts as a duplicate, and is as good as lost.
    const text = JSON.stringify(body)
    const isRepeated = sentBodies.has(text)
    if (losesCallback || isRepeated) {
      played.deliverLostCallback = deliverBody
      return
    }
    sentBodies.add(text)
    if (callbackDelayMs) {
      await vendor.clock.sleep(callbackDelayMs)
    }
    await deliverBody()
  }
  return currentSteps
}

const addLatencies = ({ vendor }: Stage, currentSteps: Map<string, PlayedStep>): void => {
  const readCounts = new Map<PlayedStep | undefined, number>()
  vendor.getLatencyMs = (roomId, isRead) => {
    if (!isRead) {
      return writeLatencyMs
    }
    const step = currentSteps.get(roomId)
    const count = readCounts.get(step) ?? 0
    readCounts.set(step, count + 1)
    return readLatenciesMs[count] ?? 0
  }
}

const playSteps = async (stage: Stage, roomId: string, story: Story, currentSteps: Map<string, PlayedStep>) => {
  const { clock } = stage.vendor
  const steps: PlayedStep[] = []
  let [room, life] = [newRoom, 1]
  actAsHost(stage, roomId, { who: 'host', kind: 'open' })
  // A check is repeated while the create is recent, and would then race a later step.
  await clock.sleep(graceMs)
  if (story.some(({ isRounded }) => isRounded)) {
    // The pauses then decide which steps share a second.
    await clock.sleep(1_000 - (clock.now() % 1_000))
  }
  for (const [index, step] of story.entries()) {
    await clock.sleep(step.afterMs ?? defaultPauseMs)
    const after = applyStep(room, step)
    life += Number(step.kind === 'open' && after !== room)
    const played = { step, before: room, after, at: clock.now(), hadEffect: after !== room, life }
    steps.push(played)
    currentSteps.set(roomId, played)
    prepareVendor(stage, roomId, step, played.hadEffect)
    if (step.who === 'staff') {
      played.operationId = await stage.sendCommand(roomId, step, getReason(index))
    } else {
      actAsHost(stage, roomId, step)
    }
    room = after
  }
  return steps
}

/** Waits until every callback has arrived and no operation is open, and then checks the room. */
const finishStory = async (stage: Stage, roomId: string, story: Story): Promise<void> => {
  const { clock, unreadableRooms } = stage.vendor
  await clock.sleep(defaultPauseMs + Math.max(...story.map(({ fault }) => fault?.callbackDelayMs ?? 0)))
  unreadableRooms.delete(roomId)
  while (await stage.hasOpenOperations(roomId)) {
    await clock.sleep(defaultPauseMs)
  }
  await stage.checkRoom(roomId)
}

/** @param staggerMs The stories overlap, and begin this far apart. */
export const playOnStage = (
  stage: Stage,
  stories: readonly Story[],
  conditions: StoryConditions,
  staggerMs = 0,
): Promise<PlayedStory[]> => {
  const { vendor } = stage
  const currentSteps = interceptCallbacks(stage, conditions)
  addLatencies(stage, currentSteps)
  const playStory = async (story: Story, index: number): Promise<PlayedStory> => {
    const roomId = `room-${index}`
    await vendor.clock.sleep(index * staggerMs)
    const steps = await playSteps(stage, roomId, story, currentSteps)
    await finishStory(stage, roomId, story)
    for (const step of conditions.deliversLostCallbacks ? steps : []) {
      await step.deliverLostCallback?.()
    }
    const readTimes = vendor.reads.filter((read) => read.roomId === roomId).map(({ at }) => at)
    for (const [number, step] of steps.entries()) {
      const pauseMs = (steps[number + 1]?.at ?? Infinity) - step.at
      step.lookupAt = step.at + (pauseMs > lookupDelayMs ? lookupDelayMs : Math.floor(pauseMs / 2))
    }
    const lookupTimes = steps.map(({ lookupAt }) => lookupAt)
    return { story, steps, conditions, readTimes, record: await stage.readRecord(roomId, lookupTimes) }
  }
  return Promise.all(stories.map(playStory))
}
