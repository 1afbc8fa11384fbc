import { cpSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createLedgerClient } from '#client'
import { createSandbox } from '../../apps/sandbox/src/index.js'
import { startService, type RunningService } from '../../apps/service/src/startup/start.js'
import { callProgram } from '../support/programs/call-program.js'
import { buildCreateCallback, buildDestroyCallback } from '../support/steps/on-air-steps.js'
import { buildReleaseSettings } from './release-settings.js'
import { unpackRelease } from './releases.js'

const dayMs = 86_400_000
/** Release 0.14.0, the last in which `RETENTION_SCOPE` defaulted to `rooms`. */
const { home } = unpackRelease('7c3c873')

/** Runs the service with retention on a copy of the release's data, in which a host has used one room ID 400 days ago, and again today. */
const upgrade = async (name: string) => {
  const dataDirectory = join(home, name)
  cpSync(join(home, 'kept'), dataDirectory, { recursive: true })
  const sandbox = createSandbox({ stateFile: join(dataDirectory, 'sandbox.json') })
  await sandbox.listen(0)
  const settings = { ...buildReleaseSettings(dataDirectory, sandbox.url), RETENTION_DAYS: '30' }
  let service: RunningService = await startService({ ...settings, RETENTION_DAYS: '' })
  onTestFinished(() => service.stop().then(() => sandbox.close()))
  const connect = () => createLedgerClient({ url: service.url, apiKey: readFileSync(join(dataDirectory, 'sandbox-api-key'), 'utf8') })
  const restart = async (overrides = {}) => {
    await service.stop()
    service = await startService({ ...settings, ...overrides })
  }
  const lines = [Date.now() - 400 * dayMs, Date.now() - 60_000]
    .flatMap((at) => [buildCreateCallback('reused', 'ann', at), buildDestroyCallback('reused', at + 1_000)])
    .map((body) => JSON.stringify(body))
  await connect().importCallbacks({ lines, erased: [] })
  await restart()
  return {
    connect,
    restart,
    runDoctor: async () => (await callProgram(['doctor'], settings, home)).stdout,
    countBroadcasts: async () => (await connect().listBroadcasts({ roomId: 'reused' })).items.length,
  }
}

it('pauses retention until an administrator accepts the wider default scope', async () => {
  const { connect, restart, runDoctor, countBroadcasts } = await upgrade('resumed')

  expect((await connect().getStatus()).retention).toMatchObject({ pauseCause: 'scope-unconfirmed', isScopeUnconfirmed: true, rooms: 0 })
  expect(await runDoctor()).toMatch(/fix +retention +is paused.*RETENTION_SCOPE/)
  expect(await connect().eraseAccount({ account: 'nobody-at-all', reason: 'Erasures do not wait' })).toHaveProperty('erasureId')
  expect(await countBroadcasts()).toBe(2)

  await connect().resumeRetention({ reason: 'Old broadcasts may go' })
  await expect.poll(countBroadcasts).toBe(1)
  await restart()
  expect((await connect().getStatus()).retention?.pauseCause).not.toBe('scope-unconfirmed')
})

it('continues retention once the scope is set', async () => {
  const { connect, restart, countBroadcasts } = await upgrade('set')

  await restart({ RETENTION_SCOPE: 'rooms' })
  expect((await connect().getStatus()).retention?.pauseCause).not.toBe('scope-unconfirmed')
  expect(await countBroadcasts()).toBe(2)

  await restart({ RETENTION_SCOPE: 'all' })
  await expect.poll(countBroadcasts).toBe(1)
})

it('stores an old callback until the wider default scope is accepted', async () => {
  // Retention has already emptied a room of the release's data, so a callback from before that run counts as old.
  const { connect } = await upgrade('imported')
  const importUnknownCallback = async (RoomId: string) => {
    const body = { CallbackCommand: 'Live.CallbackOfTheFuture', RoomId, EventTime: Date.now() - 400 * dayMs }
    return (await connect().importCallbacks({ lines: [JSON.stringify(body)], erased: [] })).results
  }

  expect(await importUnknownCallback('first')).toMatchObject([{ result: 'quarantined' }])

  await connect().resumeRetention({ reason: 'Old callbacks may go' })
  expect(await importUnknownCallback('second')).toMatchObject([{ result: 'ignored', expired: true }])
})
