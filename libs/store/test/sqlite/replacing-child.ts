import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { setImmediate as turn } from 'node:timers/promises'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'
import { openSqliteEventLog } from '../../src/sqlite/index.js'
import { openStoreFile } from '../../src/sqlite/open-file.js'

// Replaces the store file repeatedly while another thread opens and reads it. Any error crashes the process.
if (isMainThread) {
  const path = process.argv[2]!
  const copy = `${path}-new`
  const file = await openStoreFile(path, { maxInlineBytes: Infinity, waitMs: 600_000 })
  const reader = new Worker(new URL(import.meta.url), { workerData: path })
  await once(reader, 'message')
  for (let replacementCount = 0; replacementCount < 300; await turn()) {
    rmSync(copy, { force: true })
    file.db.prepare('VACUUM INTO ?').run(copy)
    if (file.replaceWith(copy)) {
      replacementCount += 1
    }
  }
  await reader.terminate()
  await file.close(true)
} else {
  parentPort!.postMessage('running')
  for (; ; await turn()) {
    const log = openSqliteEventLog(workerData as string)
    await Array.fromAsync(log.readAll())
    await log.close()
  }
}
