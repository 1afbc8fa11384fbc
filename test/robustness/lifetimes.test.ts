import { afterAll, assert, describe, expect, it } from 'vitest'
import { listShortfalls, type DecisionCounts } from './decision-counts.js'
import { runLifetime } from './lifetime.js'
import { chooseSeeds } from './seeds.js'
import { resolveGaps, resolveGapTooEarly } from './steps/arrival.js'
import { competeForRoom, editDuringTakedown, throttledCommand } from './steps/contention.js'
import { erase, placeHold } from './steps/decisions.js'
import { correctBackendUrl, moveBackend, strandBacklog } from './steps/forwarding.js'
import { denyCommand } from './steps/denials.js'
import { actAsEmployee, eraseEmployee, mentionPerson } from './steps/names.js'
import { eraseOffline, importOffline } from './steps/offline.js'
import { backUp, loseServer, restore, rotateKey } from './steps/operations.js'
import { endWhileDown } from './steps/remembered-checks.js'
import { gift, importLog, retryCommands } from './steps/traffic.js'
import { leaveAsUser, removeKeyOfWebhook } from './steps/keys.js'
import { loseRetentionRecord } from './steps/repair.js'
import { leaveAsViewer } from './steps/viewers.js'
import { moveReceiver, moveWebhook, replaceReceiverToken, replaceWebhookHeaders } from './steps/webhooks.js'

const { ROBUSTNESS_SEEDS, ROBUSTNESS_SHRINKS } = process.env
/**
 * On SQLite, seed 346 expires a room's most recently recorded facts, so that its revision repeats. Seed 7102 repeats an expired
 * broadcast after the next one has lost its create. Seed 9162 does so without a check, in which case the old facts are admitted.
 * Seed 12102 is like 9162, but the next broadcast has only one fact, which is itself due to expire.
 * Seed 14397 repeats an erased destroy after its lost create has brought the room's original ID back.
 * Seed 16118 has the same number of erasures in a room before and after a restore. Seed 18093 imports a create that an erasure has not
 * seen. Seed 18163 restores a backup that was taken while a gift waited in the inbox. Seed 71196 imports an expired create together
 * with erased callbacks that a fast clock has dated after their erasure.
 * On EventStoreDB, seed 16 loses the response to a gift's append, which only the inbox's duplicate check makes harmless. Seed 16222
 * ends just after a corrected clock has moved a gap, of which the other instance learns with the next report.
 */
const fixedSeeds = { sqlite: '1-35,346,7102,9162,12102,14397,16118,18093,18163,71196', eventstoredb: '1-4,16,16222' }
/** At most half of what the fixed seeds achieve, because a seed does not fix how overlapping steps interleave. */
const requiredDecisions = { sqlite: { erasures: 18, holds: 13, releases: 2 }, eventstoredb: { erasures: 1, holds: 1 } }
const fixedProxySeeds = { sqlite: '1-5', eventstoredb: '1' }
const fixedCheckSeeds = { sqlite: '1-5', eventstoredb: '1' }
const fixedCommandSeeds = { sqlite: '1-6', eventstoredb: '1-2' }
const fixedLostServerSeeds = '1-2'
const fixedResolutionSeeds = { sqlite: '1-5', eventstoredb: '1' }
const fixedForwardingSeeds = { sqlite: '1-4', eventstoredb: '1' }
const fixedWebhookSeeds = { sqlite: '1-4', eventstoredb: '1' }
const fixedAuditSeeds = { sqlite: '1-4', eventstoredb: '1' }
const fixedOfflineSeeds = { sqlite: '1-4', eventstoredb: '1' }
const fixedNameSeeds = { sqlite: '1-4', eventstoredb: '1' }
const fixedRepairSeeds = { sqlite: '1-4', eventstoredb: '1' }
/** Each attempt is a whole lifetime, and one fault usually fails many seeds, so only a run of chosen seeds shrinks at length. */
const maxShrinks = Number(ROBUSTNESS_SHRINKS ?? (ROBUSTNESS_SEEDS ? 60 : 5))
const timeoutMs = (maxShrinks + 1) * 300_000

/** Fails the suite if all the fixed seeds ran, and too few decisions succeeded. Returns a function that creates a seed's `atEnd`. */
const requireDecisions = (seeds: string, required: Partial<DecisionCounts>) => {
  const decisionsBySeed = new Map()
  afterAll(() => {
    if (!ROBUSTNESS_SEEDS && decisionsBySeed.size === chooseSeeds(seeds).length) {
      assert.deepEqual(listShortfalls([...decisionsBySeed.values()], required), [])
    }
  })
  return (seed: number) =>
    ({ acceptedDecisions }) =>
      decisionsBySeed.set(seed, acceptedDecisions)
}

describe.each(['sqlite', 'eventstoredb'] as const)('a random lifetime on %s', (engine) => {
  const recordDecisions = requireDecisions(fixedSeeds[engine], requiredDecisions[engine])
  const recordConflicts = requireDecisions(fixedCommandSeeds[engine], { conflicts: 1 })
  const recordOfflineErasures = requireDecisions(fixedOfflineSeeds[engine], { erasures: engine === 'sqlite' ? 2 : 0 })
  const recordResolutions = requireDecisions(fixedResolutionSeeds[engine], { resolutions: 1 })
  const recordReopenings = requireDecisions(fixedResolutionSeeds[engine], { reopenings: 1 })
  const recordRepairs = requireDecisions(fixedRepairSeeds[engine], { repairs: 1 })

  it.each(chooseSeeds(fixedSeeds[engine]))('keeps every invariant with seed %i', { timeout: timeoutMs }, async (seed) => {
    await expect(runLifetime({ seed, engine, maxShrinks, atEnd: recordDecisions(seed) })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedProxySeeds[engine]))('reports the outages of its proxy with seed %i', { timeout: timeoutMs }, async (seed) => {
    await expect(runLifetime({ seed, engine, maxShrinks, hasProxy: true })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedCommandSeeds[engine]))(
    'survives throttling and two requesters with seed %i',
    { timeout: timeoutMs },
    async (seed) => {
      const extraSteps = { throttledCommand, competeForRoom, editDuringTakedown, retryCommands }

      await expect(runLifetime({ seed, engine, maxShrinks, extraSteps, atEnd: recordConflicts(seed) })).resolves.toBeUndefined()
    },
  )

  it.each(chooseSeeds(fixedNameSeeds[engine]))('never brings an erased name back with seed %i', { timeout: timeoutMs }, async (seed) => {
    const extraSteps = { actAsEmployee, eraseEmployee, backUp, restore }

    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedNameSeeds[engine]))('lists denied writes by person with seed %i', { timeout: timeoutMs }, async (seed) => {
    const extraSteps = { denyCommand, actAsEmployee, eraseEmployee, erase, backUp, restore }

    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedResolutionSeeds[engine]))(
    'keeps only backed-up resolutions with seed %i',
    { timeout: timeoutMs },
    async (seed) => {
      const extraSteps = { resolveGaps, erase, backUp, restore }

      await expect(runLifetime({ seed, engine, maxShrinks, extraSteps, atEnd: recordResolutions(seed) })).resolves.toBeUndefined()
    },
  )

  it.each(chooseSeeds(fixedResolutionSeeds[engine]))('reopens a gap that hid a loss with seed %i', { timeout: timeoutMs }, async (seed) => {
    const extraSteps = { resolveGapTooEarly, resolveGaps, erase, backUp, restore }

    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps, atEnd: recordReopenings(seed) })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedRepairSeeds[engine]))('repairs a lost retention record with seed %i', { timeout: timeoutMs }, async (seed) => {
    const options = { extraSteps: { loseRetentionRecord, erase, backUp, restore }, withoutRetention: true }

    await expect(runLifetime({ seed, engine, maxShrinks, ...options, atEnd: recordRepairs(seed) })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedWebhookSeeds[engine]))(
    'pauses the webhooks of absent users with seed %i',
    { timeout: timeoutMs },
    async (seed) => {
      await expect(runLifetime({ seed, engine, maxShrinks, extraSteps: { leaveAsUser, backUp, restore } })).resolves.toBeUndefined()
    },
  )

  it.each(chooseSeeds(fixedForwardingSeeds[engine]))('keeps a stranded backlog with seed %i', { timeout: timeoutMs }, async (seed) => {
    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps: { strandBacklog, erase } })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedForwardingSeeds[engine]))('follows a backend that moves with seed %i', { timeout: timeoutMs }, async (seed) => {
    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps: { moveBackend, correctBackendUrl } })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedWebhookSeeds[engine]))('follows a receiver that moves with seed %i', { timeout: timeoutMs }, async (seed) => {
    const extraSteps = { moveReceiver, moveWebhook, replaceReceiverToken, replaceWebhookHeaders }

    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedWebhookSeeds[engine]))(
    'outlasts keys and viewers that leave with seed %i',
    { timeout: timeoutMs },
    async (seed) => {
      await expect(runLifetime({ seed, engine, maxShrinks, extraSteps: { removeKeyOfWebhook, leaveAsViewer } })).resolves.toBeUndefined()
    },
  )

  it.each(chooseSeeds(fixedAuditSeeds[engine]))(
    'passes its audits across key rotations with seed %i',
    { timeout: timeoutMs },
    async (seed) => {
      const extraSteps = { rotateKey, erase, mentionPerson, gift, importLog }

      await expect(runLifetime({ seed, engine, maxShrinks, extraSteps })).resolves.toBeUndefined()
    },
  )

  it.each(chooseSeeds(fixedOfflineSeeds[engine]))('erases and imports while stopped with seed %i', { timeout: timeoutMs }, async (seed) => {
    const extraSteps = { eraseOffline, importOffline, placeHold }

    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps, atEnd: recordOfflineErasures(seed) })).resolves.toBeUndefined()
  })

  it.each(chooseSeeds(fixedCheckSeeds[engine]))('remembers its checks with seed %i', { timeout: timeoutMs }, async (seed) => {
    await expect(runLifetime({ seed, engine, maxShrinks, extraSteps: { endWhileDown } })).resolves.toBeUndefined()
  })
})

it.each(chooseSeeds(fixedLostServerSeeds))(
  'keeps its inboxes out of an empty server with seed %i',
  { timeout: timeoutMs },
  async (seed) => {
    await expect(runLifetime({ seed, engine: 'eventstoredb', maxShrinks, extraSteps: { loseServer } })).resolves.toBeUndefined()
  },
)
