import { randomBytes } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { writeEvidenceZip } from '../../src/audit/evidence/write-zip.js'

async function* failAfterOneLine() {
  yield 'first line\n'
  throw new Error('The store is unavailable.')
}

it('fails instead of finishing the ZIP file if the export fails', async () => {
  await expect(Array.fromAsync(writeEvidenceZip({}, failAfterOneLine()))).rejects.toThrow('The store is unavailable.')
})

it('reads the export only as fast as the client reads, and closes it if the client leaves', async () => {
  const closed = Promise.withResolvers<number>()
  async function* produceChunks() {
    let count = 0
    try {
      for (; count < 1000; count += 1) {
        yield randomBytes(32_768).toString('hex')
      }
    } finally {
      closed.resolve(count)
    }
  }
  let byteCount = 0
  for await (const chunk of writeEvidenceZip({ 'README.txt': 'Read me' }, produceChunks())) {
    byteCount += chunk.length
    if (byteCount > 100_000) {
      // Give a writer without backpressure the chance to run ahead.
      await sleep(500)
      break
    }
  }
  expect(await closed.promise).toBeLessThan(100)
})
