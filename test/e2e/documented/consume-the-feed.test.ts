import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createEventIdReader, verifyDocumentedConsumer } from '../../support/clients/consumer.js'
import { findFreePort } from '../../support/runner/free-port.js'
import { readCodeBlock, startExternalProgram } from '../../support/programs/documented-programs.js'
import { withRequiredPrograms } from '../../support/runner/required-programs.js'
import { createWorld, eventually, type World } from '../../support/service/world.js'

const page = 'docs/how-to/consume-the-feed.md'
const releasedPage = 'test/released/copied-programs.md'

/** Reads the complete lines of an event file. The last line may still be partly written. */
const readEventIds = (directory: string): readonly string[] => {
  const file = join(directory, 'events.ndjson')
  const lines = existsSync(file) ? readFileSync(file, 'utf8').split('\n').slice(0, -1) : []
  return lines.map((line) => (JSON.parse(line) as { id: string }).id)
}

describe('the guide to consuming the feed', () => {
  let world: World
  beforeAll(async () => {
    world = await createWorld({ PORT: String(await findFreePort()) })
  })
  afterAll(() => world.close())
  const getEnv = () => ({ LEDGER_URL: world.url, API_KEY: world.secret })

  it('keeps the Node program of 0.3.0 working, which handles all events in order across kills and restarts, and honors erasures', () =>
    verifyDocumentedConsumer(world, 'followed-by-node', {
      page: releasedPage,
      file: 'follow-feed.mjs',
      command: process.execPath,
      env: getEnv(),
      readHandledIds: createEventIdReader('feed.db'),
      keepsCopies: true,
      reloadsErased: true,
    }))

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

  withRequiredPrograms(['curl', 'jq'], 'the shell consumer in the feed guide', () => {
    it('keeps the shell script of 0.3.0 working, which handles all events in order across kills and restarts, and honors erasures', () =>
      verifyDocumentedConsumer(world, 'followed-by-shell', {
        page: releasedPage,
        file: 'page-feed.sh',
        command: 'sh',
        env: getEnv(),
        readHandledIds: readEventIds,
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
