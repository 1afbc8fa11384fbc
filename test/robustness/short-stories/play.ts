/** Plays stories against the real service, each in a room of its own, and collects what happened and what the ledger recorded. */
import { clock } from '../simulation/clock.js'
import { deploy, graceMs, type Conditions, type Deployment } from '../true-record/deployment.js'
import { warmUp } from '../true-record/story.js'
import { applyStep, findFault, newRoom, type Room, type Step, type Story } from './stories.js'

export interface StoryConditions extends Pick<Conditions, 'engine'> {
  readonly vendorClockLeadMs?: number
  /** An update callback lists every field, instead of only the changed one. */
  readonly listsEveryField?: boolean
  /** Only EventStoreDB can have two. Default: 1. */
  readonly instanceCount?: number
  /** The lost callbacks arrive after all, once every command has been resolved. */
  readonly deliversLostCallbacks?: boolean
}

/** What really happened in one step. */
export interface PlayedStep {
  readonly step: Step
  readonly before: Room
  readonly after: Room
  /** When the step began, in Unix milliseconds on the vendor's clock. */
  readonly at: number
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
  readonly record: Awaited<ReturnType<typeof readRecord>>
}

const defaultPauseMs = 4_000
/** The room is looked up this long after each step, which is beyond the error of the ledger's estimate of the vendor's clock. */
export const lookupDelayMs = 2_000
/** Stories overlap to save time. They begin this far apart, so that their checks do not queue and their failures open no circuit breaker. */
const staggerMs = 300
/** A change is then never dated in the millisecond of its request. */
const writeLatencyMs = 10
/**
 * The latencies of the first reads after each step. They keep the checks from racing a callback or the next step, which would make the
 * results vary. The third check for a failed command begins within 2.5 s, which is too early to reject it, and the fourth after about 5 s.
 */
const readLatenciesMs = [200, 0, 1_200]

const toConditions = ({ engine, vendorClockLeadMs = 0, instanceCount = 1 }: StoryConditions): Conditions => ({
  seed: 1,
  engine,
  clockErrorsMs: Array.from({ length: instanceCount }, () => -vendorClockLeadMs),
  maxDelayMs: 0,
  readLagMs: 0,
  hasDate: true,
  isTerse: false,
  settings: { RECONCILE_RATE: '0' },
  // With the lowered caches, hundreds of rooms at once would be slow.
  limits: 'real',
  maxRealMsPerTick: 5_000,
})

export const getReason = (index: number): string => `step ${index + 1}`

const sendCommand = async ({ call }: Deployment, roomId: string, { kind, value }: Step, reason: string): Promise<string> => {
  const path = `/v1/rooms/${roomId}`
  const requests = {
    transfer: ['PUT', `${path}/owner`, { newOwner: value, reason }],
    rename: ['PATCH', path, { roomName: value, reason }],
    end: ['DELETE', `${path}?reason=${encodeURIComponent(reason)}`],
  }
  const { body, text } = await call(...requests[kind])
  if (!body.operationId) {
    throw new Error(`The command was not recorded: ${text}`)
  }
  return body.operationId
}

const actAsHost = ({ vendor }: Deployment, roomId: string, { kind, value }: Step): void => {
  const life = vendor.findOpenLife(roomId)
  const actions = {
    transfer: () => vendor.transfer(life, value),
    rename: () => vendor.update(life, { RoomName: value }),
    end: () => vendor.destroy(life),
    open: () => vendor.create(roomId, newRoom.owner, newRoom.owner, { RoomName: newRoom.roomName }),
  }
  actions[kind]()
}

const prepareVendor = ({ vendor }: Deployment, roomId: string, { who, fault, isReportedAnyway }: Step, hadEffect: boolean): void => {
  const setMembership = (rooms: Set<string>, isMember: boolean | undefined) => (isMember ? rooms.add(roomId) : rooms.delete(roomId))
  setMembership(vendor.failingRooms, fault?.isUnclear && !hadEffect)
  setMembership(vendor.unclearRooms, fault?.isUnclear && hadEffect)
  setMembership(vendor.ignoringRooms, who === 'staff' && !hadEffect && !isReportedAnyway)
  setMembership(vendor.unreadableRooms, fault?.breaksReads)
}

/** Applies the fault of a room's current step to its callback. Returns the current steps, by room. */
const interceptCallbacks = ({ vendor }: Deployment, { listsEveryField }: StoryConditions): Map<string, PlayedStep> => {
  const currentSteps = new Map<string, PlayedStep>()
  const { deliver } = vendor
  vendor.deliver = async (sentBody) => {
    const played = currentSteps.get(sentBody.RoomId)
    if (!played) {
      return deliver(sentBody)
    }
    const { losesCallback, callbackDelayMs, eventTimeErrorMs = 0 } = played.step.fault ?? {}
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
    if (losesCallback) {
      played.deliverLostCallback = deliverBody
      return
    }
    if (callbackDelayMs) {
      await clock.sleep(callbackDelayMs)
    }
    await deliverBody()
  }
  return currentSteps
}

const addLatencies = ({ vendor }: Deployment, currentSteps: Map<string, PlayedStep>): void => {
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

const playSteps = async (deployment: Deployment, roomId: string, story: Story, currentSteps: Map<string, PlayedStep>) => {
  const steps: PlayedStep[] = []
  let [room, life] = [newRoom, 1]
  actAsHost(deployment, roomId, { who: 'host', kind: 'open' })
  // A check is repeated while the create is recent, and would then race a later step.
  await clock.sleep(graceMs)
  for (const [index, step] of story.entries()) {
    await clock.sleep(step.afterMs ?? defaultPauseMs)
    const after = applyStep(room, step)
    life += Number(step.kind === 'open')
    const played = { step, before: room, after, at: clock.now(), hadEffect: after !== room, life }
    steps.push(played)
    currentSteps.set(roomId, played)
    prepareVendor(deployment, roomId, step, played.hadEffect)
    if (step.who === 'staff') {
      played.operationId = await sendCommand(deployment, roomId, step, getReason(index))
    } else {
      actAsHost(deployment, roomId, step)
    }
    room = after
  }
  return steps
}

const readRecord = async ({ call }: Deployment, roomId: string, steps: readonly PlayedStep[]) => {
  const read = async (path: string) => {
    const { status, body, text } = await call('GET', path)
    if (status !== 200 || body.indexLag) {
      throw new Error(`${path} is incomplete: ${text}`)
    }
    return body
  }
  const roomsAfterSteps = []
  for (const step of steps) {
    roomsAfterSteps.push(await read(`/v1/rooms/${roomId}?at=${step.at + lookupDelayMs}`))
  }
  return {
    room: await read(`/v1/rooms/${roomId}`),
    roomsAfterSteps,
    history: (await read(`/v1/rooms/${roomId}/history`)).items,
    trail: await read(`/v1/rooms/${roomId}/owners`),
    operations: (await read(`/v1/operations?roomId=${roomId}&include=room`)).items,
    broadcasts: (await read(`/v1/broadcasts?roomId=${roomId}`)).items,
    anomalies: (await read(`/v1/audit/anomalies?roomId=${roomId}&routine=false`)).items,
  }
}

/** Waits until every callback has arrived and no operation is open, and then checks the room. */
const finishStory = async ({ call, read }: Deployment, roomId: string, story: Story): Promise<void> => {
  await clock.sleep(defaultPauseMs + Math.max(...story.map(({ fault }) => fault?.callbackDelayMs ?? 0)))
  while ((await read(`/v1/rooms/${roomId}`)).pendingOperations.length > 0) {
    await clock.sleep(defaultPauseMs)
  }
  const { status, text } = await call('POST', `/v1/rooms/${roomId}/reconcile`)
  if (status !== 200) {
    throw new Error(`The check failed: ${text}`)
  }
}

export const playOnNewLedger = async (stories: readonly Story[], conditions: StoryConditions): Promise<PlayedStory[]> => {
  await using deployment = await deploy(toConditions(conditions))
  const currentSteps = interceptCallbacks(deployment, conditions)
  addLatencies(deployment, currentSteps)
  await warmUp(deployment)
  const playStory = async (story: Story, index: number): Promise<PlayedStory> => {
    const roomId = `room-${index}`
    await clock.sleep(index * staggerMs)
    const steps = await playSteps(deployment, roomId, story, currentSteps)
    await finishStory(deployment, roomId, story)
    for (const step of conditions.deliversLostCallbacks ? steps : []) {
      await step.deliverLostCallback?.()
    }
    const readTimes = deployment.vendor.reads.filter((read) => read.roomId === roomId).map(({ at }) => at)
    return { story, steps, conditions, readTimes, record: await readRecord(deployment, roomId, steps) }
  }
  return await Promise.all(stories.map(playStory))
}

/** Each kind of fault has its own ledger, because many lost callbacks open a coverage gap over all rooms. */
export const playStories = async (stories: readonly Story[], conditions: StoryConditions): Promise<PlayedStory[]> => {
  const played: PlayedStory[] = []
  for (const group of Map.groupBy(stories, findFault).values()) {
    played.push(...(await playOnNewLedger(group, conditions)))
  }
  return played
}
