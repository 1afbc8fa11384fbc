import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { createTempDirectory, openTempStore } from '../../../../libs/index/test/support/open.js'
import { created, record, roomEvent } from '../../../../libs/index/test/support/room-events.js'
import { createProjectorFactory } from '../../src/infrastructure/read-side/thread.js'

const createLedger = async () => {
  const dataDir = createTempDirectory()
  const path = join(dataDir, 'store.db')
  const store = await openTempStore(path)
  const recordRoom = (roomId) => record(store, roomId, roomEvent(created(roomId, 'anna'), 0))
  await recordRoom('hall')
  const open = async (onChange = (_name) => {}) => {
    const host = await createProjectorFactory({ dataDir, eventStore: { kind: 'sqlite', path } })({ write: () => {} }, onChange)
    const close = async () => {
      await Promise.all(Object.values(host.projectors).map((projector) => projector.stop()))
      await host.store.close()
    }
    onTestFinished(close)
    return { ...host.projectors, close }
  }
  return { store, recordRoom, open }
}

it('builds the room index before the audit tables', async () => {
  const { store, recordRoom, open } = await createLedger()
  // More than one batch, so that the two projectors could alternate.
  await Promise.all(Array.from({ length: 3_000 }, (_, index) => recordRoom(`room${index}`)))
  const progress = []
  const { directory, audit } = await open((name) => progress.push(name))

  await audit.start()
  await directory.start()

  expect(await audit.waitFor(await store.head(), 60_000)).toBe(true)
  expect(progress.lastIndexOf('directory')).toBeLessThan(progress.indexOf('audit'))
})

it('keeps existing audit tables up to date while the room index is behind', async () => {
  const { store, recordRoom, open } = await createLedger()
  const first = await open()
  await Promise.all([first.directory.start(), first.audit.start()])
  await first.audit.waitFor(await store.head(), 60_000)
  await first.close()
  await recordRoom('stage')
  const { audit } = await open()

  await audit.start()

  expect(await audit.waitFor(await store.head(), 60_000)).toBe(true)
})
