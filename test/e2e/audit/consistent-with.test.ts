import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createAuditSteps } from '../../support/steps/audit-steps.js'
import { createRoomSteps } from '../../support/steps/room-steps.js'
import { createWorld, type World } from '../../support/service/world.js'

describe('verifying a filtered export against an older checkpoint', () => {
  let world: World
  let audit: ReturnType<typeof createAuditSteps>
  let olderCheckpoint: { note: string; size: number }
  beforeAll(async () => {
    world = await createWorld()
    audit = createAuditSteps(world)
    await createRoomSteps(world).create('consistent').set('Prefer', 'wait=10').expect(200)
    olderCheckpoint = await audit.signCheckpoint()
    await createRoomSteps(world).changeOwner('consistent', 'ben').set('Prefer', 'wait=10').expect(200)
  })
  afterAll(() => world.close())

  it('succeeds if the export has a consistency proof for that checkpoint', async () => {
    expect(await audit.verify(`roomId=consistent&consistentWith=${olderCheckpoint.size}`, olderCheckpoint)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`consistent with the older checkpoint, which covers ${olderCheckpoint.size} events`),
    })
  })

  it('fails if the consistency proof is missing or is for a checkpoint of another size', async () => {
    const notCompared = { code: 1, stdout: expect.stringMatching(new RegExp(`did not compare.*consistentWith=${olderCheckpoint.size}`)) }
    expect(await audit.verify('roomId=consistent', olderCheckpoint)).toMatchObject(notCompared)
    expect(await audit.verify(`roomId=consistent&consistentWith=${olderCheckpoint.size - 1}`, olderCheckpoint)).toMatchObject(notCompared)
  })

  it('fails if the consistency proof was altered', async () => {
    await audit.verify(`roomId=consistent&consistentWith=${olderCheckpoint.size}`, olderCheckpoint)
    const file = join(world.directory, 'export.ndjson')
    await writeFile(file, (await readFile(file, 'utf8')).replace(/"proof":\["[^"]+"/, `"proof":["${Buffer.alloc(32).toString('base64')}"`))

    const { code, stdout } = await audit.run(['verify', file, '--key', 'public.pem', '--checkpoint', 'older.txt'])

    expect({ code, stdout }).toEqual({ code: 1, stdout: expect.stringContaining('do not match the older checkpoint') })
  })

  it.each(['size', 'file'])('succeeds if the checkpoint was passed to export --consistent-with as a %s', async (form) => {
    await audit.verify('roomId=consistent', olderCheckpoint)
    const option = form === 'size' ? String(olderCheckpoint.size) : 'older.txt'
    const exportArguments = ['--url', world.url, '--key-env', 'KEY', '--room', 'consistent', '--consistent-with', option, '--out', form]
    expect(await audit.run(['export', ...exportArguments], { KEY: world.secret })).toMatchObject({ code: 0 })

    expect(await audit.run(['verify', form, '--key', 'public.pem', '--checkpoint', 'older.txt'])).toMatchObject({ code: 0 })
  })

  it.each(['consistentWith=999999999', 'consistentWith=-1', 'consistentWith=1&format=csv'])(
    'is not possible with the invalid export parameters %s',
    async (query) => {
      const { body } = await world.api('get', `/v1/audit/export?roomId=consistent&${query}`).expect(400)

      expect(body.errors).toHaveProperty('consistentWith')
      expect(body.detail).toMatch(/^consistentWith /)
    },
  )
})
