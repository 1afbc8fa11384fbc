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
import { runVerifier } from '../run-verifier.js'

const eventsPerRecord = 500
const target = { atMost: 1.2 }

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
    const { seconds, megabytes } = runVerifier(build, [directory])
    yield
    return [
      { what: `verifying ${count} events, most of them emptied`, unit: 's', values: [seconds], target },
      { what: 'peak memory of the verifier', unit: 'MB', values: [megabytes], target },
    ]
  })
}
