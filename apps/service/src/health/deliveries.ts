import { failingLanes, settingsOf, standingOf, type Forwarding } from '#feed/deliveries'
import type { Counted, Readers } from '../feed/readers.js'

/** The number of events that wait for a webhook, including those of rooms that are behind, and since when the oldest has waited. */
export const waitingFor = ({ progress, waiting }: Counted) => {
  const behind = Object.values(standingOf({ progress }).lanes)
  const [since] = [waiting?.oldest, ...behind.map((lane) => lane.since)].filter((time) => time !== undefined).toSorted()
  return { lag: waiting && behind.reduce((sum, lane) => sum + lane.waiting, waiting.count), since }
}

/** The state of each webhook. `failing`: a delivery failed, and will be tried again. */
export const readWebhookStates = async (registered: Readers) =>
  (await registered.countAll()).map((one) => {
    const { state } = settingsOf(one.registration)
    const isFailing = failingLanes(standingOf(one)).length > 0
    return { name: one.registration.name, state: state === 'active' && isFailing ? 'failing' : state, ...waitingFor(one) }
  })
type WebhookStates = Awaited<ReturnType<typeof readWebhookStates>>

/** The number of webhooks in each state. */
export const countStates = (all: WebhookStates) => {
  const count = (wanted: string): number => all.filter(({ state }) => state === wanted).length
  return { active: count('active'), failing: count('failing'), paused: count('paused'), failed: count('failed') }
}

/** Webhooks that do not take what they are sent, or were given up, the one that has waited longest first. */
export const findFailing = (all: WebhookStates) =>
  all
    .flatMap(({ name, state, since }) => (state === 'failing' || state === 'failed' ? [{ name, state, since: since ?? null }] : []))
    .toSorted((a, b) => ((a.since ?? '') < (b.since ?? '') ? -1 : 1))

/** Seconds after which a backend counts as behind. */
const tooLong = 60

export const countBackends = async ({ waiting }: Forwarding) => {
  const all = await waiting()
  return { backends: all.length, behind: all.filter(({ seconds }) => seconds > tooLong).length }
}
