import { expect, it, onTestFinished } from 'vitest'
import { useEsdbDoubles } from '../../store/test/eventstoredb/support.js'
import { appendOk, numberedEvents } from '../../store/test/support/store-fixture.js'
import { createFeed } from '../src/feed.js'

const doubles = useEsdbDoubles()

it("does not scan another application's events again for each page", async () => {
  const double = await doubles.start()
  const store = await doubles.openStore(double)
  await appendOk(store, 'bookings', numberedEvents(1_000))
  const feed = createFeed({ store })
  onTestFinished(feed.stop)
  const countScannedForPage = async () => {
    const before = double.scannedRecordCount
    const { place } = await feed.locate('now')
    await feed.readPage({ from: place, filter: {}, limit: 10, waitMs: 0, signal: new AbortController().signal })
    return double.scannedRecordCount - before
  }

  await expect.poll(countScannedForPage).toBeLessThan(100)
})
