import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { erasureLimits } from '#ledger'
import { groupIntoBatches } from '../common/batches.js'
import { createProgressReporter, type ProgressCallback } from '../common/progress.js'
import { UserError } from '../common/run-command.js'
import type { ServiceClient } from '../common/service-client.js'
import type { EraseReport, EraseRequest } from './report.js'

/** A request must fit within the service's limit of 256 KiB, so a longer list takes several passes. */
const requestLimits = {
  count: erasureLimits.listLength,
  size: 250_000,
  sizeOf: (account: string) => Buffer.byteLength(JSON.stringify(account)) + 1,
}

interface ResponseLine {
  readonly done: number
  readonly results?: EraseReport['results']
  readonly error?: string
}

/**
 * Erases the accounts through the running service, which keeps recording callbacks.
 * @throws UserError
 */
export const eraseRemotely = async (service: ServiceClient, request: EraseRequest): Promise<EraseReport> => {
  const { accounts, isDryRun } = request
  const { results, interruptedBecause } = await createProgressReporter(process.stderr, 'accounts')(
    isDryRun ? 'Checking' : 'Erasing',
    accounts.length,
    (advance) => sendInBatches(service, request, advance),
  )
  const isRunning = results.some((result) => 'status' in result && result.status === 'running')
  return { results, interruptedBecause, unfinishedBecause: isRunning ? 'The service keeps trying, and its log has the cause.' : undefined }
}

/** Keeps the results of earlier batches if one fails, because a second run would report their accounts as matching nothing. */
const sendInBatches = async (
  service: ServiceClient,
  request: EraseRequest,
  advance: ProgressCallback,
): Promise<Pick<EraseReport, 'results' | 'interruptedBecause'>> => {
  const results: EraseReport['results'][number][] = []
  for await (const accounts of groupIntoBatches(Readable.from(request.accounts), requestLimits)) {
    try {
      results.push(...(await sendList(service, { ...request, accounts }, advance)))
    } catch (error) {
      if (results.length === 0 || !(error instanceof UserError)) {
        throw error
      }
      return { results, interruptedBecause: error.message }
    }
  }
  return { results }
}

const sendList = async (
  { call }: ServiceClient,
  { isDryRun, ...body }: EraseRequest,
  advance: ProgressCallback,
): Promise<EraseReport['results']> => {
  const response = await call(`/v1/erasures-batch?dryRun=${isDryRun}`, { method: 'POST', body: JSON.stringify(body) })
  if (!(response instanceof Response)) {
    throw new UserError(response.status === 404 ? '--service: the service must be release 0.16.0 or later.' : response.message)
  }
  let last: ResponseLine = { done: 0 }
  try {
    for await (const text of createInterface({ input: Readable.fromWeb(response.body!) })) {
      const line = JSON.parse(text) as ResponseLine
      advance(line.done - last.done)
      last = line
    }
  } catch {
    // A response that breaks off has no results, which is reported below.
  }
  if (!last.results) {
    throw new UserError(last.error ?? 'The connection to the service ended before the list was finished. Run the command again.')
  }
  return last.results
}
