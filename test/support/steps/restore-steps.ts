import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished } from 'vitest'
import { createAuditSteps } from './audit-steps.js'
import { findFilesContaining } from '../checks/file-search.js'
import { createRoomSteps } from './room-steps.js'
import { engineUnderTest } from '../service/test-store.js'
import { createWorld, eventually } from '../service/world.js'

const dayMs = 86_400_000

export const createPrefix = (): string => `t${randomBytes(6).toString('hex')}`

/**
 * Starts a service for one test, with helpers that record history, make decisions, back up, and restore.
 * @param settings Read again at each start and by each command.
 */
export const startRestorableWorld = async (engine?: typeof engineUnderTest, settings: Record<string, string> = {}) => {
  const world = await createWorld(Object.assign(settings, { DELIVERY_ALLOW: '127.0.0.1' }), { now: () => Date.now() }, engine)
  const backups = mkdtempSync(join(tmpdir(), 'room-ledger-backups-'))
  onTestFinished(async () => {
    await world.close()
    rmSync(backups, { recursive: true })
  })
  const audit = createAuditSteps(world, settings)
  const get = async (path: string) => (await world.api('get', path).expect(200)).body
  let eventTime = Date.now() - 40 * dayMs
  let restoreCount = 0
  const sendOldCallback = (command: string, body: object) =>
    world.callback({ CallbackCommand: `Live.CallbackAfter${command}`, EventTime: (eventTime += 1_000), ...body }).expect(200)
  const restoreFile = (args: readonly string[], moveTo: string, isLedgerLost: boolean) => {
    if (isLedgerLost) {
      rmSync(world.store.url.replace('sqlite:', ''))
    }
    return audit.run(['restore', ...args, '--move-to', moveTo])
  }
  const restoreToPrefix: typeof restoreFile = async (args, moveTo, isLedgerLost) => {
    const prefix = createPrefix()
    if (!isLedgerLost) {
      await audit.run(['backup', moveTo])
    }
    const result = await audit.run(['restore', ...args, '--to-prefix', prefix], isLedgerLost ? { EVENT_STORE_PREFIX: prefix } : {})
    settings['EVENT_STORE_PREFIX'] = prefix
    return result
  }

  return {
    ...audit,
    world,
    backups,
    get,
    sendOldCallback,
    rooms: createRoomSteps(world),
    /** Records a broadcast that ended 40 days ago, with the given owners in turn. */
    recordOldBroadcast: async (RoomId: string, ...owners: string[]) => {
      await sendOldCallback('CreateRoom', { RoomInfo: { RoomId, Owner_Account: owners[0] } })
      for (const [index, owner] of owners.slice(1).entries()) {
        await sendOldCallback('ChangeOwner', { RoomId, OriginalOwner_Account: owners[index], CurrentOwner_Account: owner })
      }
      await sendOldCallback('DestroyRoom', { RoomId, EventType: 'DestroyByUser' })
    },
    /** Reads the events of the ledger's streams with a prefix directly from the store. */
    readEvents: (prefix: string) =>
      world.store.events(settings['EVENT_STORE_PREFIX'] ? `${settings['EVENT_STORE_PREFIX']}.${prefix}` : prefix),
    listRoomIds: async () => (await get('/v1/rooms?sort=roomId')).items.map(({ roomId }) => roomId),
    waitForExpiry: (roomId: string) => eventually(async () => (await world.api('get', `/v1/rooms/${roomId}`)).status === 404),
    hold: async (subject: object) =>
      (
        await world
          .api('post', '/v1/legal-holds')
          .send({ ...subject, reason: 'Dispute' })
          .expect(201)
      ).body,
    release: ({ holdId }) => world.api('post', `/v1/legal-holds/${holdId}/release`).send({ reason: 'Settled' }).expect(200),
    erase: async (account: string, mentions?: string) => {
      const { body } = await world.api('post', '/v1/erasures').send({ account, reason: 'Requested', mentions }).expect(202)
      await eventually(async () => (await get(`/v1/erasures/${body.erasureId}`)).status === 'done')
      return body
    },
    backUp: async (name = 'backup') => expect(await audit.run(['backup', join(backups, name)])).toMatchObject({ code: 0, stderr: '' }),
    /**
     * Returns the command's output. Restore N leaves the existing data in the backup `replaced-N`. On EventStoreDB, it changes the prefix.
     * @param options.isLedgerLost Removes the existing ledger first.
     */
    restore: async ({
      name = 'backup',
      args = [] as string[],
      env = {},
      prepare = (): unknown => undefined,
      isLedgerLost = false,
    } = {}) => {
      const moveTo = join(backups, `replaced-${(restoreCount += 1)}`)
      let result
      await world.restart(env, async () => {
        await prepare()
        result = await (world.store.url.startsWith('sqlite:') ? restoreFile : restoreToPrefix)(
          [join(backups, name), ...args],
          moveTo,
          isLedgerLost,
        )
      })
      expect(result).toMatchObject({ code: 0, stderr: '' })
      return result.stdout as string
    },
  }
}

/** Like `startRestorableWorld`, on the store under test. On EventStoreDB, the ledger has its own prefix. */
export const startOwnRestorableWorld = (settings: Record<string, string> = {}) =>
  startRestorableWorld(undefined, engineUnderTest === 'sqlite' ? settings : { ...settings, EVENT_STORE_PREFIX: createPrefix() })

/** Checks that the export verifies, that every erasure is done, and that no file in `DATA_DIR` has the account. */
export const expectErased = async (
  { world, get, verify }: Awaited<ReturnType<typeof startRestorableWorld>>,
  account: string,
  checkpoint?,
): Promise<void> => {
  expect(await verify('', checkpoint)).toMatchObject({ code: 0 })
  expect(findFilesContaining(world.directory, account)).toEqual([])
  expect(new Set((await get('/v1/erasures')).items.map(({ status }) => status))).toEqual(new Set(['done']))
}
