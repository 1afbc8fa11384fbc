import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { DatabaseSync } from 'node:sqlite'
import { expect, it } from 'vitest'
import { readCodeBlock } from '../../support/programs/documented-programs.js'
import { waitForUrl } from '../../support/programs/program.js'
import { setUpServiceProcesses } from '../../support/service/service-processes.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { buildLoadCallback, createCallbackClient } from '../../support/vendors/vendor-load.js'

const { start, getDirectory } = setUpServiceProcesses()

const query = (file, sql) => {
  const db = new DatabaseSync(file, { readOnly: true })
  const rows = db.prepare(sql).all()
  db.close()
  return rows
}
const readEvents = (file) => query(file, 'SELECT * FROM events ORDER BY position')

/** Each function damages the file's bytes, given the pages that hold events. */
const faults = {
  'two distant pages were overwritten': (bytes, pages) => {
    const lostPages = [pages[3], pages.at(-4)]
    lostPages.forEach(({ pgoffset, pgsize }) => bytes.fill(0xff, pgoffset, pgoffset + pgsize))
    return { bytes, lostPages }
  },
  'the file was truncated': (bytes, pages) => {
    const size = pages.at(-4).pgoffset
    return { bytes: bytes.subarray(0, size), lostPages: pages.filter(({ pgoffset }) => pgoffset >= size) }
  },
}

it.each(Object.entries(faults))("the manual's command salvages the events of every intact page after %s", async (_, damage) => {
  const directory = getDirectory()
  const file = join(directory, 'room-ledger.db')
  await writeKey(directory)
  const program = start(buildTestSettings(directory))
  const vendor = createCallbackClient(await waitForUrl(program), 1)
  for (let n = 0; n < 80; n += 1) {
    await vendor.send(buildLoadCallback(20, n, 1_700_000_000_000).body)
  }
  await vendor.close()
  program.kill('SIGTERM')
  await program.ended
  const events = readEvents(file)
  const pages = query(file, "SELECT * FROM dbstat WHERE name = 'events' AND pagetype = 'leaf' ORDER BY path")
  const pageOfEvent = pages.flatMap((page) => Array.from({ length: page.ncell }, () => page))
  const { bytes, lostPages } = damage(readFileSync(file), pages)
  writeFileSync(file, bytes)

  const command = await readCodeBlock('docs/how-to/repair-a-damaged-store.md', 'recovered.db')
  execFileSync('sh', ['-c', command.replace('/var/lib/room-ledger/damaged', '.')], { cwd: directory, stdio: 'pipe' })

  expect(readEvents(join(directory, 'recovered.db'))).toEqual(events.filter((_event, index) => !lostPages.includes(pageOfEvent[index])))
  expect(readFileSync(file).equals(bytes)).toBe(true)
})
