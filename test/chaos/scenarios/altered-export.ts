import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSeededRandom } from '../../double/seeded-random.js'
import { testLedgerOrigin } from '../../support/service/audit-key.js'
import { writeManyEvents } from '../../support/fixtures/many-events.js'
import { readResidentMb } from '../../support/programs/process-stats.js'
import { runProgram, serve, waitForUrl } from '../../support/programs/program.js'
import { buildTestSettings, writeKey } from '../../support/service/test-settings.js'
import { createAlterations, type Alteration } from '../harness/alterations.js'
import { openExportFile, writePieces } from '../checks/export-file.js'

export interface AlteredExportResult {
  readonly violations: readonly string[]
  readonly figures: Readonly<Record<string, number | string>>
  /** The verifier's peak memory across all runs, in megabytes. */
  readonly peakMb: number
}

/**
 * Writes a ledger, exports it with the built program, tampers with the export in random ways, and verifies each tampered copy.
 * @param events the number of room events. The service adds a few events of its own.
 */
export const runAlteredExportScenario = async ({
  seed,
  events,
  times,
}: {
  seed: number
  events: number
  times: number
}): Promise<AlteredExportResult> => {
  const directory = await mkdtemp(join(tmpdir(), 'room-ledger-altered-'))
  const random = createSeededRandom(seed)
  let peakMb = 0
  const violations: string[] = []
  const pathTo = (name: string): string => join(directory, name)

  const run = async (args: readonly string[]) => {
    const startTime = performance.now()
    const program = runProgram(args, { NODE_OPTIONS: `--import=${peakMemoryReporter}` }, directory)
    const { code } = await program.ended
    const mb = Number(/peak (\d+) kB/.exec(program.stderr())?.[1]) / 1024
    return { code, stdout: program.stdout(), output: program.output(), seconds: (performance.now() - startTime) / 1000, mb }
  }
  const verify = async (file: string, ...extraArgs: string[]) => {
    const result = await run(['verify', file, '--key', pathTo('key.vkey'), ...extraArgs])
    peakMb = Math.max(peakMb, result.mb)
    return result
  }
  const check = async ({ description, pieces, expectedOutput }: Alteration): Promise<void> => {
    writePieces(pathTo('altered.ndjson'), pieces)
    const { code, stdout, output } = await verify(pathTo('altered.ndjson'))
    if (code !== 1 || !stdout.startsWith('NOT VERIFIED')) {
      violations.push(`${description}: the verifier did not detect the alteration (exit code ${code}): ${output.slice(0, 500)}`)
    } else if (!expectedOutput.test(stdout)) {
      violations.push(
        `${description}: the verifier detected the alteration but did not report its location (expected ${expectedOutput}): ${stdout.slice(0, 500)}`,
      )
    }
  }

  try {
    await writeManyEvents({
      file: pathTo('ledger.db'),
      directory,
      count: events,
      rooms: Math.max(10, events / 40),
      startedAt: Date.now() - events,
    })
    const { exportRun, treeLoadSeconds, serviceMemoryMb } = await exportLedger(directory, run)
    const unalteredResult = await verify(pathTo('original.ndjson'))
    if (unalteredResult.code !== 0) {
      violations.push(`the unaltered export failed verification: ${unalteredResult.output.slice(0, 1000)}`)
    }
    const olderCheckpointResult = await verify(pathTo('original.ndjson'), '--checkpoint', pathTo('old.txt'))
    if (olderCheckpointResult.code !== 0 || !olderCheckpointResult.stdout.includes('is consistent with the older checkpoint')) {
      violations.push(`verification against an older checkpoint failed: ${olderCheckpointResult.output.slice(0, 1000)}`)
    }
    const file = openExportFile(pathTo('original.ndjson'))
    if (file.count < events + 2) {
      violations.push(`the export has only ${file.count} lines`)
    }
    const alterations = Object.values(createAlterations(testLedgerOrigin))
    for (let n = 0; n < times; n += 1) {
      await check(alterations[n % alterations.length]!(file, random))
    }
    const figures = {
      events: file.count - 2,
      'export size MB': Math.round(file.bytes / 1024 / 1024),
      'seconds to export': Number(exportRun.seconds.toFixed(1)),
      'seconds to load the Merkle tree': Number(treeLoadSeconds.toFixed(1)),
      'seconds to verify': Number(unalteredResult.seconds.toFixed(1)),
      'verifier memory MB': Math.round(unalteredResult.mb),
      'verifier peak memory MB': Math.round(peakMb),
      'export command memory MB': Math.round(exportRun.mb),
      'service memory MB (before export, peak)': `${Math.round(serviceMemoryMb.before)}, ${Math.round(serviceMemoryMb.peak)}`,
      alterations: times,
      'alterations detected and located': times - violations.length,
    }
    return { violations, figures, peakMb }
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

/**
 * A preloaded module that prints the process's peak memory on exit. `resourceUsage` is unsuitable, because it starts from the
 * parent's peak, and here the parent has the whole export in memory.
 */
const peakMemoryReporter = `data:text/javascript,${encodeURIComponent(
  "import{readFileSync}from'node:fs';process.on('exit',()=>process.stderr.write(`peak ${/VmHWM:\\s+(\\d+)/.exec(readFileSync('/proc/self/status','utf8'))[1]} kB\\n`))",
)}`

const exportLedger = async (
  directory: string,
  run: (args: readonly string[]) => Promise<{ code: number | null; output: string; seconds: number; mb: number }>,
) => {
  const { secret } = await writeKey(directory)
  const service = serve(directory, {
    ...buildTestSettings(directory),
    EVENT_STORE_URL: `sqlite:${join(directory, 'ledger.db')}`,
    AUDIT_CHECKPOINT_INTERVAL_MS: '3600000',
  })
  try {
    const url = await waitForUrl(service)
    const get = async (path: string): Promise<Response> => fetch(`${url}${path}`, { headers: { Authorization: `Bearer ${secret}` } })
    const startTime = performance.now()
    // The service signs no checkpoint until it has loaded the Merkle tree.
    for (const deadline = Date.now() + 600_000; ;) {
      const response = await get('/v1/audit/checkpoints/latest')
      if (response.ok) {
        await writeFile(join(directory, 'old.txt'), await response.text())
        break
      }
      if (Date.now() > deadline) {
        throw new Error(`The service signed no checkpoint within ten minutes: ${await response.text()}`)
      }
      await new Promise((resolve) => setTimeout(resolve, 500))
    }
    const treeLoadSeconds = (performance.now() - startTime) / 1000
    await writeFile(join(directory, 'key.vkey'), await (await get('/v1/audit/public-key?format=vkey')).text())
    await writeFile(join(directory, 'secret'), secret)
    const before = readResidentMb(service.pid)
    let peak = before
    const memoryTimer = setInterval(() => void (peak = Math.max(peak, readResidentMb(service.pid))), 250)
    const exportRun = await run([
      'export',
      '--url',
      url,
      '--key-file',
      join(directory, 'secret'),
      '--out',
      join(directory, 'original.ndjson'),
    ]).finally(() => clearInterval(memoryTimer))
    if (exportRun.code !== 0) {
      throw new Error(`export failed: ${exportRun.output}\n${service.output()}`)
    }
    return { exportRun, treeLoadSeconds, serviceMemoryMb: { before, peak } }
  } finally {
    service.kill('SIGTERM')
    await service.ended
  }
}
