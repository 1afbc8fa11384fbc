import { forEachConcurrent } from '#async'
import { createProgressReporter, type AdvanceProgress } from '../progress.js'
import { retryRequest } from '../retry.js'
import { printError, toSingleLine, print, UserError } from '../run-command.js'
import { connectToService, type ServiceOptions } from '../service-client.js'
import { readEnv } from '../settings.js'
import { createLocalAdopter, createRemoteAdopter, type Adopter, type AdoptionResult, type RoomListResult } from './adopters.js'
import { readRoomIds } from './read-room-ids.js'

/** The command. Exit code 0 when every room has had a clear answer, be it that the vendor has none of that id; but not of all of them. */
export const adoptRooms = async (file: string | undefined, options: ServiceOptions & { readonly public?: boolean }): Promise<number> => {
  if ((file === undefined) === !options.public) {
    throw new UserError('Name a file of room ids, or say --public: one of the two.')
  }
  const given = file === undefined ? undefined : await readRoomIds(file)
  const service = await connectToService(options)
  const adopter = service ? createRemoteAdopter(service) : await createLocalAdopter(readEnv())
  const inStep = createProgressReporter(process.stderr, 'rooms')
  try {
    const roomIds = given ?? (await inStep('Listing', undefined, (advance) => listPublicRooms(adopter, advance)))
    const { adopted, known, absent, failed, untried } = await inStep('Adopting', roomIds.length, (advance) =>
      adoptAllRooms(adopter, roomIds, advance),
    )
    for (const roomId of absent) {
      printError(`absent: ${toSingleLine(roomId)}`)
    }
    for (const { roomId, reason } of failed) {
      printError(`failed: ${toSingleLine(roomId)}: ${toSingleLine(reason)}`)
    }
    print(
      `${roomIds.length} rooms: ${adopted} adopted, ${known} known before, ${absent.length} absent at the vendor, ${failed.length} failed.\n`,
    )
    if (untried > 0) {
      print(`Stopped: ${untried} not tried. What is adopted stays so; fix the cause and run the same command again.\n`)
    }
    if (absent.length > 0 && absent.length === roomIds.length) {
      printError(
        `The vendor has none of these rooms. Check that ${file ?? 'the list'} holds room ids, and that they are of this application.`,
      )
      return 1
    }
    return failed.length + untried === 0 ? 0 : 1
  } finally {
    await adopter.close()
  }
}

const tries = 4
const atOnce = 8
/** Gives up after this many rooms in a row without a clear answer: the vendor is down, and the rest would only fail slowly. */
const maxUnclear = 8

const retryAfter = (answer: AdoptionResult | RoomListResult): number | undefined =>
  'reason' in answer && answer.outcome === 'unclear' ? (answer.retryAfterMs ?? 0) : undefined

/** Adopts room by room, several at a time. `untried`: the rooms that are left when it gives up. */
export const adoptAllRooms = async (adopter: Adopter, roomIds: readonly string[], advance: AdvanceProgress) => {
  const counts = { adopted: 0, known: 0, untried: 0 }
  const absent: string[] = []
  const failed: { roomId: string; reason: string }[] = []
  let unclear = 0
  let isHopeless = false

  const adopt = async (roomId: string): Promise<void> => {
    if (isHopeless) {
      return void (counts.untried += 1)
    }
    const result = await retryRequest(() => adopter.adopt(roomId), retryAfter, tries)
    unclear = result.outcome === 'unclear' ? unclear + 1 : 0
    isHopeless ||= result.outcome === 'hopeless' || unclear >= maxUnclear
    if ('reason' in result) {
      failed.push({ roomId, reason: result.reason })
    } else if (result.outcome === 'absent') {
      absent.push(roomId)
    } else {
      counts[result.outcome] += 1
    }
    advance()
  }
  await forEachConcurrent(roomIds, adopt, atOnce)
  return { ...counts, absent, failed }
}

/**
 * The ids of the vendor's public rooms, each once. The vendor counts places in a list that moves: a room can be missed.
 * @throws Refused when a page cannot be read
 */
export const listPublicRooms = async (adopter: Adopter, advance: AdvanceProgress): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const asked = new Set<string>()
  let next = ''
  do {
    asked.add(next)
    const page = await retryRequest(() => adopter.list(next), retryAfter, tries)
    if ('reason' in page) {
      throw new UserError(`The list of public rooms cannot be read: ${page.reason}`)
    }
    advance(page.roomIds.filter((id) => !ids.has(id)).length)
    for (const id of page.roomIds) {
      ids.add(id)
    }
    next = page.next
    // A list that leads back to its beginning would never end.
  } while (next !== '' && !asked.has(next))
  return [...ids]
}
