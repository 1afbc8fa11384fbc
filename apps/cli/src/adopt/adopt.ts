import { forEachConcurrent } from '#async'
import { createProgressReporter, type ProgressCallback } from '../common/progress.js'
import { retryRequest } from '../common/retry.js'
import { printError, toSingleLine, print, UserError, formatCount } from '../common/run-command.js'
import { connectToService, type ServiceOptions } from '../common/service-client.js'
import { readEnv } from '../common/settings.js'
import { createLocalAdopter, createRemoteAdopter, type RoomAdopter, type AdoptionResult, type RoomListResult } from './adopters.js'
import { readRoomIds } from './read-room-ids.js'

/**
 * Runs `room-ledger adopt`, which adds the vendor's existing rooms to the ledger. Returns exit code 0 if every room was added, already in
 * the ledger, or not found at the vendor. Returns 1 if any room could not be added, or if none of the rooms were found.
 */
export const adoptRooms = async (
  file: string | undefined,
  options: ServiceOptions & { readonly public?: boolean; readonly encoding?: string },
): Promise<number> => {
  const hasOneSource = (file !== undefined) !== Boolean(options.public)
  if (!hasOneSource) {
    throw new UserError('Specify either a file of room IDs or --public, but not both.')
  }
  const idsFromFile = file === undefined ? undefined : await readRoomIds(file, options.encoding)
  const service = await connectToService(options)
  const adopter = service ? createRemoteAdopter(service) : await createLocalAdopter(readEnv())
  const runWithProgress = createProgressReporter(process.stderr, 'rooms')
  try {
    const roomIds = idsFromFile ?? (await runWithProgress('Listing', undefined, (advance) => listPublicRooms(adopter, advance)))
    const { adopted, known, absent, failed, untried } = await runWithProgress('Adopting', roomIds.length, (advance) =>
      adoptAllRooms(adopter, roomIds, advance),
    )
    for (const roomId of absent) {
      printError(`not found: ${toSingleLine(roomId)}`)
    }
    for (const { roomId, reason } of failed) {
      printError(`failed: ${toSingleLine(roomId)}: ${toSingleLine(reason)}`)
    }
    print(
      `${formatCount(roomIds.length, 'room')}: ${adopted} adopted, ${known} already known, ${absent.length} not found at the vendor, ${failed.length} failed.\n`,
    )
    if (untried > 0) {
      print(`Stopped: ${untried} not attempted. Adopted rooms stay in the ledger. Fix the cause and run the same command again.\n`)
    }
    if (absent.length > 0 && absent.length === roomIds.length) {
      printError(
        `None of these rooms exist at the vendor. Check that ${file ?? 'the list'} contains room IDs and that they belong to this application.`,
      )
      return 1
    }
    return failed.length + untried === 0 ? 0 : 1
  } finally {
    await adopter.close()
  }
}

const maxAttempts = 4
const concurrency = 8
/** After this many consecutive transient failures, assume that the vendor is down and skip the remaining rooms. */
const maxConsecutiveFailures = 8

const getRetryDelay = (result: AdoptionResult | RoomListResult): number | undefined =>
  'reason' in result && result.outcome === 'transient' ? (result.retryAfterMs ?? 0) : undefined

/** Adds the vendor's rooms to the ledger concurrently. If the run stops early, `untried` counts the rooms that were not attempted. */
export const adoptAllRooms = async (adopter: RoomAdopter, roomIds: readonly string[], advance: ProgressCallback) => {
  const counts = { adopted: 0, known: 0, untried: 0 }
  const absent: string[] = []
  const failed: { roomId: string; reason: string }[] = []
  let consecutiveFailures = 0
  let shouldStop = false

  const adoptRoom = async (roomId: string): Promise<void> => {
    if (shouldStop) {
      counts.untried += 1
      return
    }
    const result = await retryRequest(() => adopter.adopt(roomId), getRetryDelay, maxAttempts)
    consecutiveFailures = result.outcome === 'transient' ? consecutiveFailures + 1 : 0
    shouldStop ||= result.outcome === 'fatal' || consecutiveFailures >= maxConsecutiveFailures
    if ('reason' in result) {
      failed.push({ roomId, reason: result.reason })
    } else if (result.outcome === 'absent') {
      absent.push(roomId)
    } else {
      counts[result.outcome] += 1
    }
    advance()
  }
  await forEachConcurrent(roomIds, adoptRoom, concurrency)
  return { ...counts, absent, failed }
}

/**
 * Lists the IDs of the vendor's public rooms, without duplicates. The vendor uses offset pagination, so a room may be missed if the list
 * changes between pages.
 * @throws UserError if a page cannot be read
 */
export const listPublicRooms = async (adopter: RoomAdopter, advance: ProgressCallback): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const visitedCursors = new Set<string>()
  let cursor = ''
  do {
    visitedCursors.add(cursor)
    const page = await retryRequest(() => adopter.list(cursor), getRetryDelay, maxAttempts)
    if ('reason' in page) {
      throw new UserError(`Cannot list the public rooms: ${page.reason}`)
    }
    advance(page.roomIds.filter((id) => !ids.has(id)).length)
    for (const id of page.roomIds) {
      ids.add(id)
    }
    cursor = page.next
    // Stop if a cursor repeats, or the loop would never end.
  } while (cursor !== '' && !visitedCursors.has(cursor))
  return [...ids]
}
