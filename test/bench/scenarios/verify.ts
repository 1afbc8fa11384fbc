import { spawnSync } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { hashContent } from '../../../libs/audit/test/export/support/changed-past.js'
import {
  buildEvents,
  buildNumberedEvent,
  createFakeLedger,
  getVerifierString,
  redactEvent,
} from '../../../libs/audit/test/export/support/export-fixture.js'
import type { Bench } from '../bench.js'
import { compareBuilds } from '../compare-builds.js'
import type { Measurement } from '../measurement.js'

const eventsPerRecord = 500
const target = { atMost: 1.2 }
const printPeakMemory = 'data:text/javascript,process.on("exit", () => console.error(process.resourceUsage().maxRSS))'

/** Writes an export in which retention has emptied nine tenths of the events since the checkpoint. The rest are owner changes. */
const writeEvidence = async (directory: string, count: number): Promise<void> => {
  const originals = buildEvents(count, count / 20)
  const emptied = originals.slice(0, count * 0.9).map((event) => {
    const { recordedAt, erasure } = redactEvent(event, 'retention').metadata
    return { ...event, type: 'Emptied', data: {}, metadata: { schema: 1, recordedAt, erasure } }
  })
  const records = Array.from({ length: Math.ceil(emptied.length / eventsPerRecord) }, (_, page) => {
    const remains = emptied.slice(page * eventsPerRecord, (page + 1) * eventsPerRecord).map(hashContent)
    return buildNumberedEvent(count + page, 'erasures', page, {
      type: 'SubjectErased',
      data: { erasureId: 'retention' },
      metadata: { remains },
    })
  })
  const ledger = createFakeLedger([...emptied, ...originals.slice(emptied.length), ...records])
  await writeFile(join(directory, 'export.ndjson'), await ledger.export())
  await writeFile(join(directory, 'public-key.txt'), getVerifierString(ledger.signer))
  await writeFile(join(directory, 'earlier-checkpoint.txt'), ledger.checkpoint(count))
}

/** Measures `verify.mjs` with an older checkpoint. */
export const measureVerifier = async (bench: Bench): Promise<readonly Measurement[]> => {
  const count = bench.isQuick ? 2_000 : 100_000
  const directory = await bench.createDirectory('evidence')
  await writeEvidence(directory, count)
  return compareBuilds(bench, async function* (build) {
    const startedAt = performance.now()
    // On Linux, a direct child would inherit this process's peak memory, so a shell starts the verifier.
    const command = [process.execPath, '--import', printPeakMemory, join(build, 'libs/audit/verify.mjs'), directory]
    const { status, stdout, stderr } = spawnSync('sh', ['-c', '"$@"; exit', 'sh', ...command], { encoding: 'utf8' })
    const seconds = (performance.now() - startedAt) / 1000
    if (status !== 0) {
      throw new Error(`The export was not verified: ${stdout}${stderr}`)
    }
    yield
    return [
      { what: `verifying ${count} events, most of them emptied`, unit: 's', values: [seconds], target },
      { what: 'peak memory of the verifier', unit: 'MB', values: [Number(stderr) / 1024], target },
    ]
  })
}
