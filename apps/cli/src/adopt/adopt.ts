import { forEachConcurrent } from '#async'
import { createProgress, type Advance } from '../progress.js'
import { retry } from '../retry.js'
import { complain, oneLine, print, Refused } from '../run-command.js'
import { serviceIn, type ServiceOptions } from '../service.js'
import { readEnv } from '../settings.js'
import { adoptDirectly, adoptThrough, type Adopter, type Adoption, type ListedRooms } from './adopters.js'
import { readIds } from './read-ids.js'

/** The command. Exit code 0 when every room has had a clear answer, be it that the vendor has none of that id; but not of all of them. */
export const adopt = async (file: string | undefined, options: ServiceOptions & { readonly public?: boolean }): Promise<number> => {
  if ((file === undefined) === !options.public) throw new Refused('Name a file of room ids, or say --public: one of the two.')
  const given = file === undefined ? undefined : await readIds(file)
  const service = await serviceIn(options)
  const adopter = service ? adoptThrough(service) : await adoptDirectly(readEnv())
  const inStep = createProgress(process.stderr, 'rooms')
  try {
    const roomIds = given ?? (await inStep('Listing', undefined, (advance) => listPublic(adopter, advance)))
    const { adopted, known, absent, failed, untried } = await inStep('Adopting', roomIds.length, (advance) =>
      adoptAll(adopter, roomIds, advance),
    )
    for (const roomId of absent) complain(`absent: ${oneLine(roomId)}`)
    for (const { roomId, reason } of failed) complain(`failed: ${oneLine(roomId)}: ${oneLine(reason)}`)
    print(
      `${roomIds.length} rooms: ${adopted} adopted, ${known} known before, ${absent.length} absent at the vendor, ${failed.length} failed.\n`,
    )
    if (untried > 0) print(`Stopped: ${untried} not tried. What is adopted stays so; fix the cause and run the same command again.\n`)
    if (absent.length > 0 && absent.length === roomIds.length) {
      complain(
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

const retryAfter = (answer: Adoption | ListedRooms): number | undefined =>
  'reason' in answer && answer.outcome === 'unclear' ? (answer.retryAfterMs ?? 0) : undefined

/** Adopts room by room, several at a time. `untried`: the rooms that are left when it gives up. */
export const adoptAll = async (adopter: Adopter, roomIds: readonly string[], advance: Advance) => {
  const counts = { adopted: 0, known: 0, untried: 0 }
  const absent: string[] = []
  const failed: { roomId: string; reason: string }[] = []
  let unclear = 0
  let isHopeless = false

  const adopt = async (roomId: string): Promise<void> => {
    if (isHopeless) return void (counts.untried += 1)
    const result = await retry(() => adopter.adopt(roomId), retryAfter, tries)
    unclear = result.outcome === 'unclear' ? unclear + 1 : 0
    isHopeless ||= result.outcome === 'hopeless' || unclear >= maxUnclear
    if ('reason' in result) failed.push({ roomId, reason: result.reason })
    else if (result.outcome === 'absent') absent.push(roomId)
    else counts[result.outcome] += 1
    advance()
  }
  await forEachConcurrent(roomIds, adopt, atOnce)
  return { ...counts, absent, failed }
}

/**
 * The ids of the vendor's public rooms, each once. The vendor counts places in a list that moves: a room can be missed.
 * @throws Refused when a page cannot be read
 */
export const listPublic = async (adopter: Adopter, advance: Advance): Promise<readonly string[]> => {
  const ids = new Set<string>()
  const asked = new Set<string>()
  let next = ''
  do {
    asked.add(next)
    const page = await retry(() => adopter.list(next), retryAfter, tries)
    if ('reason' in page) throw new Refused(`The list of public rooms cannot be read: ${page.reason}`)
    advance(page.roomIds.filter((id) => !ids.has(id)).length)
    for (const id of page.roomIds) ids.add(id)
    next = page.next
    // A list that leads back to its beginning would never end.
  } while (next !== '' && !asked.has(next))
  return [...ids]
}
