import { join } from 'node:path'
import * as fc from 'fast-check'
import { openStore } from '#ledger/open'
import { readStoreEvents } from '../../support/service/test-store.js'
import { ensure, ensureEqual } from '../model/invariants.js'
import { read, untilFinished } from '../reading.js'
import type { Instance } from '../simulation/instance.js'
import type { System } from '../system.js'
import { defineStep } from './step.js'

const path = '/v1/webhooks/moving'

/** Call it before the first step, so that every backup has the webhook. */
export const createMovingWebhook = (system: System): Promise<void> =>
  untilFinished(async () => {
    const headers = { Authorization: system.receiver!.getToken() }
    const { body, text } = await system.instances[0].call('PUT', path, { url: system.receiver!.getUrl(), from: 'start', headers })
    ensure('finishes', body?.url, text)
    system.webhookUrl = body.url
    system.webhookToken = headers.Authorization
  })

export const moveReceiver = defineStep({
  weight: 4,
  args: { status: fc.constantFrom(404, 410) },
  run: async ({ receiver }, _instance, { status }) => receiver!.move(status),
})

export const moveWebhook = defineStep({
  weight: 4,
  args: {},
  run: (system, instance) =>
    system.mutex.runExclusive(path, async () => {
      const url = system.receiver!.getUrl()
      system.webhookUrl = undefined
      if ((await system.call(instance, 'POST', `${path}/move`, { url })).status === 200) {
        system.webhookUrl = url
      }
    }),
})

export const replaceReceiverToken = defineStep({
  weight: 4,
  args: {},
  run: async ({ receiver }) => receiver!.replaceToken(),
})

export const replaceWebhookHeaders = defineStep({
  weight: 4,
  args: {},
  run: (system, instance) =>
    system.mutex.runExclusive(path, async () => {
      const token = system.receiver!.getToken()
      system.webhookToken = undefined
      if ((await system.call(instance, 'POST', `${path}/headers`, { headers: { Authorization: token } })).status === 200) {
        system.webhookToken = token
      }
    }),
})

/** An erasure changes the IDs of events, but not this part of their cursors. */
const toEventKey = (cursor: string): string => cursor.slice(0, 24)

const readRegistry = async ({ settings }: System, { dataDir }: Instance) => {
  const { EVENT_STORE_URL: connectionString, EVENT_STORE_PREFIX: prefix } = settings
  if (connectionString === undefined) {
    return readStoreEvents(`sqlite:${join(dataDir, 'room-ledger.db')}`, 'webhooks')
  }
  const { store } = await openStore({ kind: 'eventstoredb', connectionString, prefix })
  return Array.fromAsync(store.readStream('webhooks')).finally(() => store.close())
}

/**
 * Checks that the last move and the last headers have lasted, and that the receiver gets every event in its room's order once the webhook
 * has its URL and token. The store must then have no former URL or token.
 */
export const checkMovingWebhook = async (system: System, instance: Instance): Promise<void> => {
  const { url } = await untilFinished(() => read(instance, path))
  ensureEqual('decisionsLast', url, system.webhookUrl ?? url, 'The URL of the webhook')
  await untilFinished(async () => {
    if (system.webhookUrl !== system.receiver!.getUrl()) {
      await moveWebhook.run(system, instance, {})
    }
    if (system.webhookToken !== system.receiver!.getToken()) {
      await replaceWebhookHeaders.run(system, instance, {})
    }
    const { events } = await read(instance, '/v1/events?limit=500')
    const arrivals = [...new Set(system.receiver!.acceptedCursors.map(toEventKey))]
    for (const [roomId, roomEvents] of Map.groupBy(events, ({ subject }) => subject)) {
      const keys = roomEvents.map(({ cursor }) => toEventKey(cursor))
      const roomArrivals = arrivals.filter((key) => keys.includes(key))
      ensureEqual('finishes', roomArrivals, keys, `The events of ${roomId} that the webhook has delivered`)
    }
  })
  await untilFinished(async () => {
    // A fault can have interrupted an earlier removal, which the next change repeats.
    await replaceWebhookHeaders.run(system, instance, {})
    const events = await readRegistry(system, instance)
    const stored = JSON.stringify(events.filter(({ data }) => data['name'] === 'moving').map(({ data }) => data))
    ensureEqual('finishes', [stored.match(/Bearer /g)?.length, stored.match(/\?version=/g)?.length], [1, 1], 'The stored tokens and URLs')
  })
}
