import { expect, it, onTestFinished, vi } from 'vitest'
import { createFeed } from '#feed'
import { useEsdbDoubles } from '../../../../libs/store/test/eventstoredb/support.js'
import { appendOk, numberedEvents } from '../../../../libs/store/test/support/store-fixture.js'
import { ListEventsHandler, ListEventsQuery } from '../../src/feed/queries/list-events.handler.js'

const doubles = useEsdbDoubles()

it("responds to the first request for after=now without scanning another application's events", async () => {
  const double = await doubles.start()
  const store = await doubles.openStore(double)
  await appendOk(store, 'bookings', numberedEvents(1_000))
  await appendOk(store, 'invoice-1', numberedEvents(1))
  await expect.poll(() => double.log.stream('$ce-invoice').length).toBe(1)
  const feed = createFeed({ store })
  onTestFinished(feed.stop)
  const scannedBefore = double.scannedRecordCount

  const page = await new ListEventsHandler(feed, store).execute(new ListEventsQuery({ after: 'now' }, new AbortController().signal))

  expect(page).toMatchObject({ events: [], place: { cursor: 'start' } })
  expect(double.scannedRecordCount - scannedBefore).toBeLessThan(100)
})

it('looks up the end of the feed again only after a write by any instance, or an invalidation', async () => {
  const double = await doubles.start()
  const [store, otherInstance] = [await doubles.openStore(double), await doubles.openStore(double)]
  const feed = createFeed({ store })
  onTestFinished(feed.stop)
  // The first lookup stores the key of the cursors.
  await feed.locate('now')
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const locate = vi.spyOn(feed, 'locate')
  const handler = new ListEventsHandler(feed, store)
  const poll = async () => (await handler.execute(new ListEventsQuery({ after: 'now' }, new AbortController().signal))).place

  await Promise.all([poll(), poll(), poll()])
  expect((await poll()).cursor).toBe('start')
  expect(locate).toHaveBeenCalledTimes(1)

  const { position } = await appendOk(otherInstance, 'room-hall', numberedEvents(1))
  expect((await poll()).position).toBe(position)
  store.invalidation.invalidate('all')
  await poll()
  expect(locate).toHaveBeenCalledTimes(3)
})
