import { existsSync } from 'node:fs'
import { rename, rm, type FileHandle } from 'node:fs/promises'
import { setTimeout as pause } from 'node:timers/promises'
import type { ExportFilter } from '#audit/export'
import { createProgressReporter, type AdvanceProgress } from '../progress.js'
import { print, UserError, withResumeHint, getErrorCode } from '../run-command.js'
import { createServiceClient, type OptionValue, type ServiceClient } from '../service-client.js'
import { createPartFile, openPartFile, readPartFile, type PartialExport } from './part-file.js'

interface ExportOptions {
  readonly url: string
  readonly out: string
  readonly keyFile?: string
  readonly keyEnv?: string
  readonly format: 'ndjson' | 'csv'
  readonly bom?: boolean
  readonly room?: string
  readonly account?: string
  readonly from?: string
  readonly to?: string
  readonly types?: string
  readonly maxSize?: string
}

/** The command. It returns when the file is complete. */
export const exportEvents = async (options: ExportOptions): Promise<void> => {
  const { out, format, bom } = options
  if (existsSync(out)) {
    throw new UserError(`--out: ${out} exists already`)
  }
  if (bom && format !== 'csv') {
    throw new UserError('--bom goes with --format csv')
  }
  const inStep = createProgressReporter(process.stderr, 'lines')
  // The file has another name until it is complete.
  const part = `${out}.part`
  const count = await withResumeHint(inStep('Exporting', undefined, (advance) => fetchExport(options, part, advance)))
  await withResumeHint(rename(part, out))
  print(`${out}: ${count} ${format === 'csv' ? 'lines.' : `events. Verify it: room-ledger verify ${out} --key PUBLIC-KEY`}\n`)
}

const keyIn = ({ keyFile, keyEnv }: ExportOptions): OptionValue<'--key-file' | '--key-env'> => {
  if (keyFile !== undefined && keyEnv === undefined) {
    return ['--key-file', keyFile]
  }
  if (keyEnv !== undefined && keyFile === undefined) {
    return ['--key-env', keyEnv]
  }
  throw new UserError('Give the API key by --key-file or by --key-env: one of the two.')
}

/** As the service writes it into the first line of the export. */
const filterOf = ({ room, account, from, to, types }: ExportOptions): ExportFilter => ({
  ...(room !== undefined && { roomId: room }),
  ...(account !== undefined && { account }),
  ...(from !== undefined && { from: timeOf('--from', from) }),
  ...(to !== undefined && { to: timeOf('--to', to) }),
  ...(types !== undefined && { types: [...new Set(types.split(','))].toSorted() }),
})

const timeOf = (option: string, text: string): string => {
  const time = Date.parse(text)
  if (Number.isNaN(time)) {
    throw new UserError(`${option} must be a time such as 2026-03-01T00:00:00Z`)
  }
  return new Date(time).toISOString()
}

const factors: Readonly<Record<string, number>> = { '': 1, k: 1e3, M: 1e6, G: 1e9, T: 1e12 }

const bytesOf = (size: string): number => {
  const [, digits, unit = ''] = /^(\d{1,12})([kMGT]?)B?$/.exec(size) ?? []
  const bytes = Number(digits) * factors[unit]!
  if (!(bytes > 0)) {
    throw new UserError('--max-size must be a size such as 500M or 2G (k, M, G, T: thousands)')
  }
  return bytes
}

/** The answer did not come, or not to the end; asking again may help. */
class BrokenOff extends Error {
  override readonly name = 'BrokenOff'
}

/** Attempts in a row that bring no line. */
const maxTries = 5
const pauseMs = 1_000

/**
 * Fetches an export into a file, behind what an earlier run has left there.
 * @returns how many events it has, or lines of CSV
 * @throws Refused when the same call cannot continue it
 */
const fetchExport = async (options: ExportOptions, part: string, advance: AdvanceProgress): Promise<number> => {
  const { url, format, bom, maxSize } = options
  const service = createServiceClient(['--url', url], keyIn(options), 'audit:read')
  const maxBytes = maxSize === undefined ? Infinity : bytesOf(maxSize)
  const filter = filterOf(options)

  /** Asks for what is missing and writes it down. @returns how many lines came */
  const append = async (file?: FileHandle, left?: PartialExport): Promise<number> => {
    const query = new URLSearchParams({ format, ...(bom && { bom: 'true' }), ...(left && { size: `${left.size}`, after: left.after! }) })
    for (const [name, value] of Object.entries(filter)) {
      query.set(name, String(value))
    }
    let bytes = left?.bytes ?? 0
    let lines = 0
    // No file is made before the service has agreed.
    let target = left && file
    try {
      for await (const piece of ask(service, query)) {
        bytes += piece.length
        if (bytes > maxBytes) {
          throw new Error(`The export is larger than --max-size allows (${maxBytes} bytes). Allow more, or remove ${part}.`)
        }
        target ??= await createPartFile(part)
        await target.writeFile(piece)
        const came = piece.toString('latin1').split('\n').length - 1
        lines += came
        advance(came)
      }
      await target?.sync()
      return lines
    } catch (error) {
      throw left && error instanceof UserError ? new UserError(`${error.message} Remove ${part} to begin again.`) : error
    } finally {
      await target?.close()
    }
  }

  let reached = 0
  for (let tries = 1; tries <= maxTries; tries += 1) {
    // CSV begins again: its lines do not say where they stand.
    await using file = format === 'ndjson' ? await openPartFile(part) : undefined
    const left = file && (await readPartFile(file, part, filter))
    if (left && left.after === undefined) {
      return left.events
    }
    if (!left) {
      await rm(part, { force: true })
    } else if (left.bytes > reached) {
      ;[tries, reached] = [1, left.bytes]
    }
    try {
      const lines = await append(file, left)
      if (format === 'csv') {
        return lines
      }
    } catch (error) {
      if (!(error instanceof BrokenOff) || tries === maxTries) {
        throw error
      }
      await pause(pauseMs)
    }
  }
  throw new BrokenOff(`${part} has no last line.`)
}

/** @throws Refused when asking again does not help, BrokenOff when it may */
async function* ask({ call }: ServiceClient, query: URLSearchParams): AsyncGenerator<Buffer> {
  const answer = await call(`/v1/audit/export?${query}`)
  if (!(answer instanceof Response)) {
    throw answer.retryAfterMs === undefined ? new UserError(answer.why) : new BrokenOff(answer.why)
  }
  try {
    for await (const piece of answer.body!) {
      yield Buffer.from(piece as Uint8Array)
    }
  } catch (error) {
    throw new BrokenOff(`the answer broke off (${getErrorCode(error)})`, { cause: error })
  }
}
