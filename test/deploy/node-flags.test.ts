import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { serviceNodeFlags } from '../../apps/cli/src/node-flags.js'
import { startExternalProgram } from '../support/programs/documented-programs.js'
import { root } from './support/compose-model.js'

const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const imageEntryPoint = JSON.parse(/^ENTRYPOINT (.*)$/m.exec(read('Dockerfile'))![1]!) as string[]
const startScript = JSON.parse(read('package.json')).scripts.start as string

/** Preloaded in every process. Prints the heap limit once the process is ready, which is after any restart. */
const reportHeapLimit = `
  import { getHeapStatistics } from 'node:v8'
  const write = process.stdout.write.bind(process.stdout)
  process.stdout.write = (text, ...rest) => {
    if (String(text).includes('Room Ledger is ready')) write('heap limit ' + getHeapStatistics().heap_size_limit + ' bytes')
    return write(text, ...rest)
  }`

const readServiceHeapLimit = async ([command, ...args]: readonly string[], env: Record<string, string> = {}): Promise<number> => {
  const dataDir = mkdtempSync(join(tmpdir(), 'room-ledger-flags-'))
  const nodeOptions = `${env['NODE_OPTIONS'] ?? ''} --import="data:text/javascript,${encodeURIComponent(reportHeapLimit)}"`
  const service = startExternalProgram(command!, args, {
    cwd: root,
    env: { ...env, PORT: '0', DATA_DIR: dataDir, NODE_OPTIONS: nodeOptions },
  })
  onTestFinished(async () => {
    await service.kill()
    rmSync(dataDir, { recursive: true, force: true })
  })
  await vi.waitFor(() => expect(service.output()).toMatch(/heap limit \d+ bytes/), { timeout: 120_000 })
  return Number(/heap limit (\d+)/.exec(service.output())![1])
}

const readHeapLimitWithFlags = (flags: readonly string[]): number =>
  Number(execFileSync(process.execPath, [...flags, '--print', 'String(v8.getHeapStatistics().heap_size_limit)'], { encoding: 'utf8' }))

describe("the service's Node flags", () => {
  it.each([
    ['npm start', ['sh', '-c', startScript]],
    ["nest start's entry point", ['node', 'dist/apps/service/src/main.js']],
    ["the image's entry point", [...imageEntryPoint, 'serve']],
    ['the installed command', ['node', 'bin/room-ledger.js', 'serve']],
  ])('apply to %s', async (_name, command) => {
    expect(await readServiceHeapLimit(command)).toBe(readHeapLimitWithFlags(serviceNodeFlags))
  })

  it('can be overridden with NODE_OPTIONS', async () => {
    const override = '--max-old-space-size=3000'

    const heapLimit = await readServiceHeapLimit([...imageEntryPoint, 'serve'], { NODE_OPTIONS: override })

    expect(heapLimit).toBe(readHeapLimitWithFlags([...serviceNodeFlags, override]))
  })
})
