import { expect, it, vi } from 'vitest'
import { LogReplacementDetector } from '../../../src/eventstoredb/reading/log-replacement.js'

it('does not return the end of the log that a check in flight has read earlier', async () => {
  const earlierRead = Promise.withResolvers<undefined>()
  const headEvent = vi.fn<() => Promise<unknown>>().mockReturnValueOnce(earlierRead.promise).mockResolvedValue({ id: 'a', position: 7n })
  const detector = new LogReplacementDetector({ headEvent, getNewestRead: () => undefined })
  void detector.check()

  const heads = Promise.all([detector.checkAndReadHead(), detector.checkAndReadHead()])
  earlierRead.resolve(undefined)

  expect(await heads).toEqual([7n, 7n])
})
