import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createEventIdReader, verifyDocumentedConsumer } from '../../support/clients/consumer.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const page = 'docs/how-to/consume-the-feed.md'

describe('the guide to consuming the feed', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ PORT: String(await findFreePort()) })
  })
  afterAll(() => world.close())
  const getEnv = () => ({ LEDGER_URL: world.url, API_KEY: world.secret })

  withRequiredPrograms(['python3'], 'the Python consumer in the feed guide', () => {
    it('has a Python program that handles all events in order across kills and restarts, and honors erasures', () =>
      verifyDocumentedConsumer(world, 'followed-by-python', {
        page,
        file: 'follow_feed.py',
        command: 'python3',
        env: getEnv(),
        readHandledIds: createEventIdReader('feed.db'),
        keepsCopies: true,
        reloadsErased: true,
      }))
  })

  withRequiredPrograms(['curl'], 'the curl command in the feed guide', () => {
    it('has a curl command that prints events as soon as they are recorded', async () => {
      const curl = startExternalProgram('sh', ['-c', await readCodeBlock(page, 'curl -N')], { env: getEnv() })
      try {
        for (const n of [1, 2]) {
          const roomId = `looked-at-${n}`
          const body = {
            CallbackCommand: 'Live.CallbackAfterUpdateRoomInfo',
            RoomInfo: { RoomId: roomId },
            EventTime: 1_774_546_156_000 + n,
          }
          await world.callback(body).expect(200)
          await eventually(() => curl.output().includes(`"subject":"${roomId}"`))
        }
        expect(curl.output()).toMatch(/^id: \S+\nevent: room-ledger\.RoomUpdated\ndata: \{.*"subject":"looked-at-1".*\}$/m)
      } finally {
        await curl.kill()
      }
    })
  })
})
