import { existsSync } from 'node:fs'
import { rename, rm } from 'node:fs/promises'
import { dirname } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { apiTimeFormats, describeConnectionFailure, parseApiTime } from '#formats'
import { normalizeNote, type ExportFilter } from '#audit/export'
import { parseUnverifiedCheckpoint } from '#audit/proofs'
import { syncDirectory, syncFile } from '#files'
import { createProgressReporter, type ProgressCallback } from '../common/progress.js'
import { print, UserError, withResumeHint, getErrorCode } from '../common/run-command.js'
import { createServiceClient, readFileOption, type NamedOptionValue, type ServiceClient } from '../common/service-client.js'
import { createPartialFile, openPartialFile, readPartialFile, type PartialExport } from './part-file.js'

interface ExportOptions {
  readonly url: string
  readonly out: string
  readonly keyFile?: string
  readonly keyEnv?: string
  readonly format: 'ndjson' | 'csv'
  readonly bom?: boolean
  readonly room?: string
  readonly account?: string
  readonly subject?: string
  readonly from?: string
  readonly to?: string
  readonly types?: string
  readonly maxSize?: string
  readonly consistentWith?: string
}

/** Runs `room-ledger export`, and resolves when the file is complete. */
export const exportEvents = async (options: ExportOptions): Promise<void> => {
  const { out, format, bom } = options
  if (existsSync(out)) {
    throw new UserError(`--out: ${out} already exists`)
  }
  if (bom && format !== 'csv') {
    throw new UserError('--bom requires --format csv')
  }
  if (options.consistentWith !== undefined && format === 'csv') {
    throw new UserError('--consistent-with requires --format ndjson')
  }
  const runWithProgress = createProgressReporter(process.stderr, 'lines')
  // Write to a temporary name, so that an incomplete export is never mistaken for a complete one.
  const partPath = `${out}.part`
  const count = await withResumeHint(runWithProgress('Exporting', undefined, (advance) => fetchExport(options, partPath, advance)))
  await withResumeHint(publishExport(partPath, out))
  print(`${out}: ${count} ${format === 'csv' ? 'lines.' : `events. Verify it: room-ledger verify ${out} --key PUBLIC-KEY`}\n`)
}

const publishExport = async (partPath: string, out: string): Promise<void> => {
  // An earlier run may have completed the file without flushing it.
  syncFile(partPath)
  await rename(partPath, out)
  syncDirectory(dirname(out))
}

const getKeyOption = ({ keyFile, keyEnv }: ExportOptions): NamedOptionValue<'--key-file' | '--key-env'> => {
  if (keyFile !== undefined && keyEnv === undefined) {
    return ['--key-file', keyFile]
  }
  if (keyEnv !== undefined && keyFile === undefined) {
    return ['--key-env', keyEnv]
  }
  throw new UserError('Specify the API key with either --key-file or --key-env, but not both.')
}

/** Builds the filter in the normalized form that the service writes to the export's header line. */
const buildFilter = ({ room, account, subject, from, to, types }: ExportOptions): ExportFilter => ({
  ...(room !== undefined && { roomId: parseFilterOption('--room', room) }),
  ...(account !== undefined && { account: parseFilterOption('--account', account) }),
  ...(subject !== undefined && { subject: parseFilterOption('--subject', subject) }),
  ...(from !== undefined && { from: parseTimeOption('--from', from) }),
  ...(to !== undefined && { to: parseTimeOption('--to', to) }),
  ...(types !== undefined && { types: [...new Set(parseFilterOption('--types', types).split(','))].toSorted() }),
})

/** The service ignores a blank filter, so an unset shell variable would export everyone's data. */
const parseFilterOption = (option: string, text: string): string => {
  if (text.trim() === '') {
    throw new UserError(`${option} must not be blank`)
  }
  return text
}

const parseTimeOption = (option: string, text: string): string => {
  const time = parseApiTime(text)
  if (time === null) {
    throw new UserError(`${option} must be ${apiTimeFormats}`)
  }
  return time
}

/** Parses `--consistent-with` and returns a checkpoint size. The value is either a number or the path of a checkpoint file. */
const parseCheckpointOption = (value: string): number => {
  if (/^\d{1,15}$/.test(value)) {
    return Number(value)
  }
  const checkpoint = parseUnverifiedCheckpoint(normalizeNote(readFileOption(['--consistent-with', value])))
  if (!checkpoint) {
    throw new UserError(`--consistent-with: ${value} is not a signed checkpoint`)
  }
  return checkpoint.size
}

const unitFactors: Readonly<Record<string, number>> = { '': 1, k: 1e3, M: 1e6, G: 1e9, T: 1e12 }

const parseSize = (size: string): number => {
  const [, digits, unit = ''] = /^(\d{1,12})([kMGT]?)B?$/.exec(size) ?? []
  const bytes = Number(digits) * unitFactors[unit]!
  if (!(bytes > 0)) {
    throw new UserError('--max-size must be a size such as 500M or 2G (the units k, M, G, and T are powers of 1000)')
  }
  return bytes
}

/** The response was missing or incomplete, and a retry may succeed. */
class DownloadInterruptedError extends Error {
  override readonly name = 'DownloadInterruptedError'
}

/** The maximum number of consecutive attempts without progress. */
const maxAttempts = 5
const retryDelayMs = 1_000

/**
 * Downloads an export to the partial file, and resumes where an earlier run stopped.
 * @returns the number of events, or the number of lines for CSV
 * @throws UserError if running the same command again cannot succeed
 */
const fetchExport = async (options: ExportOptions, partPath: string, advance: ProgressCallback): Promise<number> => {
  const { url, format, bom, maxSize } = options
  const service = createServiceClient(['--url', url], getKeyOption(options), 'audit:read')
  const maxBytes = maxSize === undefined ? Infinity : parseSize(maxSize)
  const filter = buildFilter(options)
  const consistentWith = options.consistentWith === undefined ? undefined : parseCheckpointOption(options.consistentWith)

  /** Downloads the rest of the export and appends it to the file. Returns the number of lines received. */
  const downloadRest = async (partial?: PartialExport): Promise<number> => {
    const query = new URLSearchParams({
      format,
      ...(bom && { bom: 'true' }),
      ...(consistentWith !== undefined && { consistentWith: `${consistentWith}` }),
      ...(partial && { size: `${partial.size}`, after: partial.after! }),
    })
    for (const [name, value] of Object.entries(filter)) {
      query.set(name, String(value))
    }
    let bytes = partial?.bytes ?? 0
    let lines = 0
    // A new file is created only after the service has accepted the request.
    let target = partial && (await openPartialFile(partPath, 'append'))
    try {
      for await (const chunk of streamExport(service, query)) {
        bytes += chunk.length
        if (bytes > maxBytes) {
          throw new Error(
            `The export is larger than --max-size allows (${maxBytes} bytes). Raise the limit to continue, or remove ${partPath}.`,
          )
        }
        target ??= await createPartialFile(partPath)
        await target.writeFile(chunk)
        const linesInChunk = chunk.toString('latin1').split('\n').length - 1
        lines += linesInChunk
        advance(linesInChunk)
      }
      await target?.sync()
      return lines
    } catch (error) {
      throw partial && error instanceof UserError ? new UserError(`${error.message} Remove ${partPath} to start over.`) : error
    } finally {
      await target?.close()
    }
  }

  let savedBytes = 0
  let attemptsWithoutProgress = 0
  for (;;) {
    // A CSV export always starts over, because its rows do not record a position to resume from.
    const partial = format === 'ndjson' ? await readPartialFile(partPath, filter, consistentWith) : undefined
    if (partial && partial.after === undefined) {
      return partial.events
    }
    if (!partial) {
      await rm(partPath, { force: true })
    } else if (partial.bytes > savedBytes) {
      savedBytes = partial.bytes
      attemptsWithoutProgress = 0
    }
    if (attemptsWithoutProgress === maxAttempts) {
      throw new DownloadInterruptedError(`${partPath} is incomplete: the final line of the export is missing.`)
    }
    attemptsWithoutProgress += 1
    try {
      const lines = await downloadRest(partial)
      if (format === 'csv') {
        return lines
      }
    } catch (error) {
      if (!(error instanceof DownloadInterruptedError) || attemptsWithoutProgress === maxAttempts) {
        throw error
      }
      await sleep(retryDelayMs)
    }
  }
}

/**
 * Streams the body of the export.
 * @throws UserError if the failure is permanent, or DownloadInterruptedError if a retry may succeed
 */
async function* streamExport({ call }: ServiceClient, query: URLSearchParams): AsyncGenerator<Buffer> {
  const response = await call(`/v1/audit/export?${query}`)
  if (!(response instanceof Response)) {
    throw response.retryAfterMs === undefined ? new UserError(response.message) : new DownloadInterruptedError(response.message)
  }
  try {
    for await (const chunk of response.body!) {
      yield Buffer.from(chunk as Uint8Array)
    }
  } catch (error) {
    throw new DownloadInterruptedError(`The download was interrupted (${describeConnectionFailure(getErrorCode(error))})`, { cause: error })
  }
}
