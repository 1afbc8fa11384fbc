/** Plays stories against the real service. */
import { deploy, type Conditions, type Deployment } from '../true-record/deployment.js'
import { warmUp } from '../true-record/story.js'
import { playOnStage, type PlayedStory, type Stage, type StoryConditions } from './play.js'
import { findFault, newRoom, type Story } from './stories.js'

/** Stories begin this far apart, so that their checks do not queue and their failures open no circuit breaker. */
const staggerMs = 300

const toConditions = ({ engine, vendorClockLeadMs = 0, instanceCount = 1, confirmationTimeoutMs }: StoryConditions): Conditions => ({
  seed: 1,
  engine,
  clockErrorsMs: Array.from({ length: instanceCount }, () => -vendorClockLeadMs),
  maxDelayMs: 0,
  readLagMs: 0,
  hasDate: true,
  isTerse: false,
  settings: { RECONCILE_RATE: '0', ...(confirmationTimeoutMs && { CONFIRMATION_TIMEOUT_MS: String(confirmationTimeoutMs) }) },
  // With the lowered caches, hundreds of rooms at once would be slow.
  limits: 'real',
  maxRealMsPerTick: 5_000,
})

const toStage = ({ vendor, call }: Deployment): Stage => {
  const read = async (path: string) => {
    const { status, body, text } = await call('GET', path)
    if (status !== 200 || body.indexLag) {
      throw new Error(`${path} is incomplete: ${text}`)
    }
    return body
  }
  return {
    vendor,
    sendCommand: async (roomId, { kind, value }, reason) => {
      const path = `/v1/rooms/${roomId}`
      const requests = {
        transfer: ['PUT', `${path}/owner`, { newOwner: value, reason }],
        rename: ['PATCH', path, { roomName: value, reason }],
        end: ['DELETE', `${path}?reason=${encodeURIComponent(reason)}`],
        open: ['POST', '/v1/rooms', { roomId, seatTemplate: 'Karaoke', owner: newRoom.owner, roomName: newRoom.roomName, reason }],
      }
      const { body, text } = await call(...requests[kind])
      if (!body.operationId) {
        throw new Error(`The command was not recorded: ${text}`)
      }
      return body.operationId
    },
    hasOpenOperations: async (roomId) => (await read(`/v1/rooms/${roomId}`)).pendingOperations.length > 0,
    checkRoom: async (roomId) => {
      const { status, text } = await call('POST', `/v1/rooms/${roomId}/reconcile`)
      if (status !== 200) {
        throw new Error(`The check failed: ${text}`)
      }
    },
    readRecord: async (roomId, times) => ({
      roomsAfterSteps: await Array.fromAsync(times, (time) => read(`/v1/rooms/${roomId}?at=${time}`)),
      room: await read(`/v1/rooms/${roomId}`),
      history: (await read(`/v1/rooms/${roomId}/history`)).items,
      trail: await read(`/v1/rooms/${roomId}/owners`),
      operations: (await read(`/v1/operations?roomId=${roomId}&include=room`)).items,
      broadcasts: (await read(`/v1/broadcasts?roomId=${roomId}`)).items,
      anomalies: (await read(`/v1/audit/anomalies?roomId=${roomId}&routine=false`)).items,
    }),
  }
}

export const playOnNewLedger = async (stories: readonly Story[], conditions: StoryConditions): Promise<PlayedStory[]> => {
  await using deployment = await deploy(toConditions(conditions))
  await warmUp(deployment)
  return await playOnStage(toStage(deployment), stories, conditions, staggerMs)
}

/** Each kind of fault has its own ledger, because many lost callbacks open a coverage gap over all rooms. */
export const playStories = async (stories: readonly Story[], conditions: StoryConditions): Promise<PlayedStory[]> => {
  const played: PlayedStory[] = []
  for (const group of Map.groupBy(stories, findFault).values()) {
    played.push(...(await playOnNewLedger(group, conditions)))
  }
  return played
}
