// Each kind of loss against each way in, on both stores. A legal hold is lost, so nothing may erase or expire its account.
import { cp, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EventStoreDBClient } from '@eventstore/db-client'
import { describe, expect, it, onTestFinished } from 'vitest'
import { startReceiver } from '../../support/servers/receiver.js'
import { startRestorableServer } from '../../support/servers/restorable-server.js'
import { buildCreateCallback } from '../../support/steps/on-air-steps.js'
import { createPrefix, startRestorableWorld } from '../../support/steps/restore-steps.js'

const account = 'annabelle'
const eraseCommand = ['erase', account, '--reason', 'Requested']

const createDirectory = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-'))
  onTestFinished(() => rm(directory, { recursive: true }))
  return directory
}

/** Copies the selected files of a directory, and returns a function that puts them back. */
const takeSnapshot = async (directory: string, isSelected: (name: string) => boolean) => {
  const snapshot = await createDirectory()
  const listFiles = async (parent: string) => (await readdir(parent)).filter(isSelected)
  const copy = async (from: string, to: string) =>
    Promise.all((await listFiles(from)).map((name) => cp(join(from, name), join(to, name), { recursive: true })))
  await copy(directory, snapshot)
  return async () => {
    await Promise.all((await listFiles(directory)).map((name) => rm(join(directory, name), { recursive: true })))
    await copy(snapshot, directory)
  }
}

const snapshotStore = ({ server, directory }) => server?.backUp() ?? takeSnapshot(directory, (name) => name.startsWith('room-ledger.db'))

/** `prepare` runs before the hold is placed, and returns the function that loses it. The service is stopped during both. */
const losses = {
  nothing: { hasSink: true, prepare: async () => async () => undefined },
  'an older store beside its data directory': { hasSink: false, prepare: snapshotStore },
  'an older store with its older data directory': {
    hasSink: true,
    prepare: async ({ server, directory }) => {
      const revertServer = await server?.backUp()
      const revertDirectory = await takeSnapshot(directory, () => true)
      return () => Promise.all([revertServer?.(), revertDirectory()])
    },
  },
  'a scavenged stream of holds': {
    hasSink: false,
    needsServer: true,
    prepare:
      async ({ server }) =>
      async () => {
        const client = EventStoreDBClient.connectionString(server.url)
        await client.deleteStream('legalHolds').finally(() => client.dispose())
        await server.scavenge()
      },
  },
}

/** Records a broadcast and a webhook, places a hold, and returns a function that loses the hold while the service is stopped. */
const setUp = async (engine: string, { hasSink, prepare }, hasLaterAppends: boolean) => {
  const server = engine === 'EventStoreDB' ? await startRestorableServer() : undefined
  const settings = { ...(server && { EVENT_STORE_URL: server.url }), ...(hasSink && { AUDIT_CHECKPOINT_SINK: await createDirectory() }) }
  const steps = await startRestorableWorld('sqlite', settings)
  const { world, run, backups } = steps
  const receiver = await startReceiver()
  onTestFinished(() => receiver.close())
  await steps.recordOldBroadcast('hall', account)
  await world.api('put', '/v1/webhooks/analytics').send({ url: receiver.url, from: 'now' }).expect(201)
  await steps.backUp()
  let loseHold
  await world.restart({}, async () => {
    loseHold = await prepare({ server, directory: world.directory })
  })
  await steps.hold({ account })
  // A scavenge keeps the last event of a stream.
  await steps.hold({ account: 'carla' })
  const callbacks = Array.from({ length: 30 }, (_, index) => buildCreateCallback(`stage${index}`, 'ben', Date.now()))
  await world.callback(callbacks[0]).expect(200)

  const lose = async () => {
    await loseHold()
    if (hasLaterAppends) {
      // The log becomes longer than it ever was, and has its last event again.
      const file = join(backups, 'missed.ndjson')
      await writeFile(file, callbacks.map((callback) => `${JSON.stringify(callback)}\n`).join(''))
      expect(await run(['import', file])).toMatchObject({ code: 0 })
    }
  }
  return { ...steps, settings, lose }
}

/** Each way in is the first to meet the loss, and returns what it has concluded. */
const waysIn = {
  'the service': async ({ world, get, lose }) => {
    await world.restart({ RETENTION_DAYS: '30' }, lose)
    const { body } = await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(409)
    return {
      erasure: body.type === '/problems/decisions-unconfirmed',
      retention: (await get('/v1/status')).retention.pauseCause === 'events-lost',
      webhook: (await get('/v1/webhooks/analytics')).state === 'paused',
    }
  },
  'doctor and erase': async ({ world, run, lose }) => {
    let verdicts
    await world.restart({}, async () => {
      await lose()
      const doctor = await run(['doctor'])
      const dryRun = await run([...eraseCommand, '--dry-run'])
      const erase = await run(eraseCommand)
      expect(erase.code).toBe(1)
      verdicts = {
        doctor: /fix +retention +is paused. The store has lost events/.test(doctor.stdout),
        dryRun: dryRun.stdout.includes('decisions-unconfirmed'),
        erase: erase.stderr.includes('legal holds may have been lost'),
      }
    })
    return verdicts
  },
  restore: async ({ world, get, run, backups, settings, lose }) => {
    await world.restart({}, async () => {
      await lose()
      const prefix = createPrefix()
      const target = settings.EVENT_STORE_URL ? ['--to-prefix', prefix] : ['--move-to', join(backups, 'replaced')]
      expect(await run(['restore', join(backups, 'backup'), '--reason', 'Disk replaced', ...target])).toMatchObject({ code: 0 })
      Object.assign(settings, settings.EVENT_STORE_URL && { EVENT_STORE_PREFIX: prefix })
    })
    await world.api('post', '/v1/erasures').send({ account, reason: 'Requested' }).expect(409)
    return { restore: (await get('/v1/status')).retention?.pauseCause === 'restored' }
  },
}

describe.for(['SQLite', 'EventStoreDB'])('on %s', (engine) => {
  const names = Object.keys(losses).filter((name) => engine === 'EventStoreDB' || !losses[name].needsServer)
  const cases = names.flatMap((name) => (name === 'nothing' ? [true] : [false, true]).map((hasLaterAppends) => [name, hasLaterAppends]))

  describe.for(cases)('after %s (later appends: %s)', ([name, hasLaterAppends]) => {
    it.for(Object.keys(waysIn))('%s reaches the right verdict, and the account stays', async (wayIn) => {
      const steps = await setUp(engine, losses[name], hasLaterAppends)

      const verdicts = await waysIn[wayIn](steps)

      expect(verdicts).toEqual(Object.fromEntries(Object.keys(verdicts).map((key) => [key, name !== 'nothing'])))
      expect((await steps.get('/v1/rooms/hall')).owner).toBe(account)
    })
  })
})
