import { buildRoomTimeline, getReportedOwners, summarizeFact, type FactSummary } from '#room'
import { summarizeCandidate } from '../admission/candidate.js'
import type { RoomLedger } from '../rooms/room-ledger.js'
import { isAccountOrItsBot } from '../stored-events/named-accounts.js'
import { aliasPattern } from './import-aliases.js'
import type { StorableLine } from './screen-import.js'

export interface ErasedOwners {
  /** The aliases that have owned the room. */
  readonly aliases: readonly string[]
  /** The IDs of the events from every broadcast that only erased accounts have owned so far. */
  readonly soleOwnerEventIds: ReadonlySet<string>
}

const findAlias = (owner: string): string | undefined => owner.match(aliasPattern)?.find((alias) => isAccountOrItsBot(owner, alias))

const listOwnersOf = ({ from, to }: FactSummary): readonly string[] => [from, to].filter((owner) => owner !== undefined)

/**
 * Finds a room's erased owners in the ledger and in the lines that are about to be recorded, so that the batches of an import need no memory.
 * @param lines The room's lines, with their accounts already erased.
 * @throws StoreUnavailableError
 */
export const findErasedOwners = async (ledger: RoomLedger, roomId: string, lines: readonly StorableLine[]): Promise<ErasedOwners> => {
  const { facts, emptied } = await ledger.load(roomId)
  const newSummaries = lines.flatMap(({ write, candidate }) =>
    write.kind === 'fact' ? [{ ...summarizeCandidate(candidate), ...getReportedOwners(write.fact.fact) }] : [],
  )
  const summaries = [...facts.map(summarizeFact), ...newSummaries]
  const aliases = [...new Set(summaries.flatMap(listOwnersOf))].flatMap((owner) => findAlias(owner) ?? [])
  const timeline = aliases.length === 0 ? [] : buildRoomTimeline(summaries, (summary) => summary, emptied)
  const soleOwnerLives = [...Map.groupBy(timeline, ({ life }) => life).values()].filter((entries) => {
    const owners = entries.flatMap(({ summary, afterDestroy }) => (afterDestroy ? [] : listOwnersOf(summary)))
    return owners.length > 0 && owners.every((owner) => findAlias(owner) !== undefined)
  })
  return { aliases, soleOwnerEventIds: new Set(soleOwnerLives.flat().map(({ summary }) => summary.eventId)) }
}
