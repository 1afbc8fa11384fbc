import { describe, expect, it } from 'vitest'
import { StoreUnavailableError, type EventStore } from '#store'
import { expectErasuresRecorded, openErasureFixture, pollOptions, serializeEvents } from '../../support/fixtures/erasure-fixture.js'
import { withWriteFault } from '../../support/faults/faulty-store.js'
import { appendDrafts, beforeAppendTo, createInstance, recordLongLife, request } from '../../support/fixtures/rewrite-fixture.js'

describe('an erasure', () => {
  it('is rejected if the account goes live while the erasure is planned', async () => {
    const fixture = await openErasureFixture()
    const { account } = fixture
    await fixture.recordLife('old', account)
    const store = beforeAppendTo(fixture.store, 'erasing', () => fixture.recordFact('new', 'RoomCreated', { owner: account, info: {} }))

    const result = await createInstance(fixture, store).erasures.erase({ ...request, account })
    expect(result).toEqual({ refused: 'account-in-use', roomIds: ['new'] })
  })

  it('waits for a retention batch, so that it cannot write expired events back', async () => {
    const fixture = await openErasureFixture()
    const { account } = fixture
    await fixture.recordLife('show', account)
    const erasure = Promise.withResolvers()
    const store = beforeAppendTo(fixture.store, 'erasing', async () => erasure.resolve(erasures.erase({ ...request, account })))
    const rewrite: EventStore['rewrite'] = async (replacements) => {
      // An erasure of this room needs far fewer writes than these.
      for (let count = 0; count < 50 && replacements[0]!.after.type === 'Emptied'; count += 1) {
        await fixture.append('other', 'Filler', {})
      }
      return store.rewrite(replacements)
    }
    const { erasures, retention } = createInstance(fixture, { ...store, rewrite }, ['show'])
    retention.start()

    expect(await erasure.promise).toMatchObject({ events: 0 })
  })
})

describe('a long room whose expiry was interrupted', () => {
  const setUp = async () => {
    const fixture = await openErasureFixture()
    const roomId = `live_${fixture.account}`
    await recordLongLife(fixture, roomId, 1_100)
    const { faultyStore, hasFailed } = withWriteFault(fixture.store, { write: 3, when: 'before', isPersistent: true })
    const { retention } = createInstance(fixture, faultyStore, [roomId])
    retention.start()
    await expect.poll(hasFailed, pollOptions).toBe(true)
    await retention.stop()
    return { fixture, roomId, ...createInstance(fixture, fixture.store, [], { days: 0, takeoverCheckMs: 300 }) }
  }

  it('expires completely before its host is erased', async () => {
    const { fixture, erasures } = await setUp()
    expect(await erasures.erase({ ...request, account: fixture.account })).toMatchObject({ events: 0 })
    expect(serializeEvents(await fixture.events())).not.toContain('encrypted')
  })

  it('is not left in two halves by a legal hold', async () => {
    const { fixture, roomId, holds } = await setUp()
    await holds.place({ roomId }, request)
    expectErasuresRecorded(await fixture.events(), 1_100)
  })
})

describe('retention', () => {
  it('ends its batch if a long room is created again while it expires', async () => {
    const fixture = await openErasureFixture()
    const { store } = fixture
    await recordLongLife(fixture, 'show', 1_100)
    await appendDrafts(store, 'onAir-show', [['SeatsChanged', { roomId: 'show', seats: [] }, 1]])
    let created: Promise<unknown> | undefined
    const rewrite: EventStore['rewrite'] = async (replacements) => {
      created ??= appendDrafts(store, 'room-show', [['RoomCreated', { roomId: 'show', owner: 'carla', info: {} }, 200]])
      // On SQLite, the append waits until the room has moved.
      await (store.movesStreamsAtomically ? created : undefined)
      return store.rewrite(replacements)
    }
    createInstance(fixture, { ...store, rewrite }, ['show'], { scope: 'rooms' }).retention.start()
    await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)
    await created

    const lengths = await Array.fromAsync(
      ['room-show', 'onAir-show'],
      async (name) => (await Array.fromAsync(store.readStream(name))).length,
    )
    expect(lengths).toEqual(store.movesStreamsAtomically ? [1_101, 1] : [1, 0])
  })

  it('records what another instance empties after this one has started, if that instance then crashes', async () => {
    const fixture = await openErasureFixture()
    const { store } = fixture
    await recordLongLife(fixture, 'first', 300)
    await recordLongLife(fixture, 'second', 300)
    const [isPaused, mayContinue, hasCrashed] = [0, 1, 2].map(() => Promise.withResolvers<void>())
    const rewrite: EventStore['rewrite'] = async (replacements) => {
      if (replacements[0]!.before.stream === 'room-first') {
        return store.rewrite(replacements)
      }
      isPaused.resolve()
      await mayContinue.promise
      await store.rewrite(replacements)
      hasCrashed.resolve()
      throw new StoreUnavailableError('injected fault')
    }
    createInstance(fixture, { ...store, rewrite }, ['first', 'second'], { scope: 'rooms' }).retention.start()
    await isPaused.promise

    let syncCount = 0
    const syncRewrites = async (): Promise<bigint> => {
      syncCount += 1
      if (syncCount === 3) {
        mayContinue.resolve()
        await hasCrashed.promise
      }
      return BigInt(syncCount >= 3)
    }
    await createInstance(fixture, { ...store, isShared: true, syncRewrites }, [], { days: 0 }).runner.resume()
    mayContinue.resolve()
    await hasCrashed.promise
    expectErasuresRecorded(await fixture.events(), 600)
  })
})
