// What only a file can suffer. The scenarios for both stores are in test/e2e/admin.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { StatementSync } from 'node:sqlite'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { expectErased, startRestorableWorld } from '../../support/steps/restore-steps.js'

const ann = 'annabelle'

describe('legal holds', () => {
  it('salvages the holds of a damaged ledger, and names the erasure that it could not apply', async () => {
    const steps = await startRestorableWorld()
    await steps.recordOldBroadcast('hall', 'benedict')
    await steps.recordOldBroadcast('stage', ann)
    await steps.backUp()
    const { holdId } = await steps.hold({ roomId: 'hall' })
    const { erasureId } = await steps.erase(ann)
    const file = steps.world.store.url.replace('sqlite:', '')

    const output = await steps.restore({
      prepare: () => writeFileSync(file, readFileSync(file, 'latin1').replaceAll('benedict', 'benedixt'), 'latin1'),
    })

    expect(output).toMatch(new RegExp(`Repeat these erasures.*\\n.*${erasureId}`))
    expect(output).toContain('/v1/retention/resume')
    expect((await steps.get('/v1/legal-holds')).items).toMatchObject([{ holdId }])
    expect((await steps.get('/v1/erasures')).items).toEqual([])
  })
})

describe('erasures', () => {
  it.each(['before', 'during'])('finishes an erasure that has moved half a room, with a backup from %s it', async (name) => {
    const steps = await startRestorableWorld()
    const RoomId = `live_${ann}`
    await steps.sendOldCallback('CreateRoom', { RoomInfo: { RoomId, Owner_Account: ann } })
    for (let batch = 0; batch < 13; batch += 1) {
      const update = (_, index) => steps.sendOldCallback('UpdateRoomInfo', { RoomInfo: { RoomId, RoomName: `${batch}.${index}` } })
      await Promise.all(Array.from({ length: 20 }, update))
    }
    await steps.sendOldCallback('DestroyRoom', { RoomId, EventType: 'DestroyByUser' })
    await steps.backUp('before')
    const { run } = StatementSync.prototype
    const fullDisk = vi.spyOn(StatementSync.prototype, 'run').mockImplementation(function (this: StatementSync, ...args: unknown[]) {
      if (this.sourceSQL.startsWith('UPDATE events') && args.at(-1) === 255) {
        throw Object.assign(new Error('database or disk is full'), { code: 'ERR_SQLITE_ERROR', errcode: 13 })
      }
      return Reflect.apply(run, this, args)
    })
    onTestFinished(() => fullDisk.mockRestore())
    await steps.world.api('post', '/v1/erasures').send({ account: ann, reason: 'Requested' }).expect(503)
    await steps.backUp('during')
    const [from, to] = [join(steps.backups, 'during', 'room-ledger.db'), join(steps.backups, 'copy.db')]
    const migration = await steps.run(['migrate', '--from', `sqlite:${from}`, '--to', `sqlite:${to}`])

    await steps.restore({ name, args: ['--reason', 'Drill'], prepare: () => fullDisk.mockRestore() })

    expect(migration).toMatchObject({ code: 1, stderr: expect.stringContaining('unfinished') })
    await expectErased(steps, ann)
    expect((await steps.get('/v1/audit/restores')).items).toMatchObject([{ missingEvents: [] }])
    expect((await steps.get('/v1/erasures')).items).toMatchObject([{ events: 262 }])
    expect(readdirSync(steps.world.directory).filter((file) => file.includes('restoring'))).toEqual([])
  })
})
