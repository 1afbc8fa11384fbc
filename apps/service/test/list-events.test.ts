import { expect, it, onTestFinished } from 'vitest'
import { createFeed } from '#feed'
import { useEsdbDoubles } from '../../../libs/store/test/eventstoredb/support.js'
import { appendOk, numberedEvents } from '../../../libs/store/test/store-fixture.js'
import { ListEventsHandler, ListEventsQuery } from '../src/feed/queries/list-events.handler.js'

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
