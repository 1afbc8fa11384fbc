import { describe, expect, it } from 'vitest'
import type { EventStore } from '#store'
import { openErasureFixture, pollOptions } from '../../support/fixtures/erasure-fixture.js'
import { withWriteFault } from '../../support/faults/faulty-store.js'
import { beforeAppendTo, createInstance, request } from '../../support/fixtures/rewrite-fixture.js'

describe('a legal hold that is placed on a second instance', () => {
  const setUp = async () => {
    const fixture = await openErasureFixture()
    const roomId = `show${fixture.uniqueSuffix}`
    await fixture.recordLife(roomId, fixture.account)
    const otherStore = await fixture.openSecondConnection()
    const readRoom = async () => (await fixture.events()).filter(({ stream }) => stream === `room-${roomId}`)
    const beginErasureAndCrash = () => {
      const { faultyStore } = withWriteFault(fixture.store, { write: 2, when: 'before', isPersistent: true })
      return createInstance(fixture, faultyStore)
        .erasures.erase({ ...request, account: fixture.account })
        .catch(() => undefined)
    }
    return {
      fixture,
      roomId,
      otherStore,
      other: createInstance(fixture, otherStore),
      readRoom,
      before: await readRoom(),
      beginErasureAndCrash,
    }
  }

  it('stops an erasure that has already been planned', async () => {
    const { fixture, roomId, other, readRoom, before } = await setUp()
    const store = beforeAppendTo(fixture.store, 'erasing', () => other.holds.place({ roomId }, request))
    const { erasures } = createInstance(fixture, store)
    const earlierErasures = await erasures.list()
    expect(await erasures.erase({ ...request, account: fixture.account })).toMatchObject({ refused: 'legal-hold' })
    expect(await erasures.list()).toEqual(earlierErasures)
    expect(await readRoom()).toEqual(before)
  })

  it('stops a retention batch that has already been planned', async () => {
    const { fixture, roomId, other, readRoom, before } = await setUp()
    const store = beforeAppendTo(fixture.store, 'erasing', () => other.holds.place({ roomId }, request))
    createInstance(fixture, store, [roomId], { scope: 'rooms' }).retention.start()
    await expect.poll(() => fixture.derivedFileCalls.isCompacted, pollOptions).toBe(true)
    expect(await readRoom()).toEqual(before)
  })

  it('is acknowledged only after a batch that could not see it has ended', async () => {
    const { fixture, roomId, other, readRoom } = await setUp()
    const roomAtAcknowledgment = Promise.withResolvers<unknown>()
    const rewrite: EventStore['rewrite'] = async (replacements) => {
      roomAtAcknowledgment.resolve(other.holds.place({ roomId }, request).then(readRoom))
      await expect.poll(async () => (await other.holds.list()).at(-1)?.roomId, pollOptions).toBe(roomId)
      return fixture.store.rewrite(replacements)
    }
    createInstance(fixture, { ...fixture.store, rewrite }, [roomId], { scope: 'rooms' }).retention.start()
    expect(await roomAtAcknowledgment.promise).toEqual([])
  })

  it('is withdrawn if an erasure begins at the same time', async () => {
    const { fixture, roomId, otherStore, other, beginErasureAndCrash } = await setUp()
    const { holds } = createInstance(fixture, beforeAppendTo(otherStore, 'legalHolds', beginErasureAndCrash))
    expect(await holds.place({ roomId }, request)).toMatchObject({ refused: 'erasure-running' })
    await other.erasures.resume()
    expect((await other.erasures.list()).at(-1)).toMatchObject({ events: 2 })
  })

  it('makes a resumed erasure skip and report a room that the hold has come to cover', async () => {
    const { fixture, roomId, other, readRoom, before, beginErasureAndCrash } = await setUp()
    const account = `witness${fixture.uniqueSuffix}`
    await beginErasureAndCrash()
    const { holdId } = (await other.holds.place({ account }, request)) as { holdId: string }
    await fixture.recordLife(roomId, account)
    await other.erasures.resume()
    expect((await other.erasures.list()).at(-1)).toMatchObject({ events: 0, holdIds: [holdId] })
    expect((await readRoom()).slice(0, 2)).toEqual(before)
  })
})
