import { tryParseJson } from '#formats'
import type { BroadcastFigures, CoverageGap, Ending, OwnerChange, TimeBounds, TimeInterval } from '#room'

/** An owner change that no callback reported. */
export interface StatedOwnerChange extends Pick<
  OwnerChange,
  'at' | 'sinceWithin' | 'to' | 'eventId' | 'operationId' | 'attribution' | 'imported' | 'possible'
> {
  readonly roomId: string
  readonly lastKnownOwner?: string | undefined
}

/** The end of a broadcast that began before the period of an export. */
export interface StatedEnd {
  readonly roomId: string
  /** If the time is known only within bounds, this is the upper bound. */
  readonly at: string
  /** Present if the end was a takedown. `owner` is the last known owner. */
  readonly takedown?: (Ending & { readonly within?: TimeBounds | undefined; readonly owner?: string | undefined }) | undefined
}

export type StatedOwnership = TimeInterval & Pick<OwnerChange, 'eventId' | 'possible'> & { readonly account: string }

/** Who owned a room in the period of an export. */
export interface RoomOwners {
  /** Oldest first. If the room had no known owner in the period, this is the last ownership before it. */
  readonly items: readonly StatedOwnership[]
  /** The time in which a missed callback could change the items. An omitted end is that of the export's period. */
  readonly from?: string | undefined
  readonly to?: string | undefined
}

/**
 * What the ledger says about an export, beyond its events. The seal covers it, but the Merkle tree does not. It is written as strings in the
 * first line's `notes`, because released verifiers reject new fields.
 */
export interface LedgerStatement {
  readonly coverageSince?: string | undefined
  readonly gaps?: readonly CoverageGap[] | undefined
  readonly expiredBefore?: string | undefined
  /** The remaining fields appear only in evidence. */
  readonly zone?: string | undefined
  readonly createdAt?: string | undefined
  /** Present if the export leaves out the events that reveal these changes. */
  readonly unreportedChanges?: readonly StatedOwnerChange[] | undefined
  /** Present if the export is of one room, but may leave out events that name its owners. */
  readonly owners?: RoomOwners | undefined
  /** Present if the export has the ends of broadcasts without their earlier events, which show who owned the room. */
  readonly earlierBroadcasts?: readonly StatedEnd[] | undefined
  /** Present if the export is of one broadcast. */
  readonly broadcast?: BroadcastFigures | undefined
}

/** These prefixes are a released format. See docs/reference/export-format.md. */
const prefixes = {
  coverageSince: 'Coverage recorded since: ',
  gaps: 'Coverage gap: ',
  resolutions: 'Coverage gap resolved: ',
  expiredBefore: 'Records may have expired before: ',
  zone: 'Time zone: ',
  createdAt: 'Created at: ',
  unreportedChanges: 'Unreported owner changes: ',
  owners: 'Owners of the room: ',
  earlierBroadcasts: 'Ends of earlier broadcasts: ',
  broadcast: 'Figures of the broadcast: ',
} satisfies Record<keyof LedgerStatement | 'resolutions', string>
const cleanStopSuffix = ' after a clean stop'

export const formatStatement = (statement: LedgerStatement): readonly string[] => {
  const values = {
    ...statement,
    gaps: statement.gaps?.map(
      ({ from, to, cause, cleanStop }) => `${from} to ${to ?? 'open'} (${cause})${cleanStop ? cleanStopSuffix : ''}`,
    ),
    // The gap keeps its own note, so that a verifier that knows no resolutions still reports it.
    resolutions: statement.gaps?.flatMap(({ from, to, cause, resolution }) =>
      resolution ? JSON.stringify({ from, to, cause, resolution }) : [],
    ),
    unreportedChanges: statement.unreportedChanges && JSON.stringify(statement.unreportedChanges),
    owners: statement.owners && JSON.stringify(statement.owners),
    earlierBroadcasts: statement.earlierBroadcasts?.length ? JSON.stringify(statement.earlierBroadcasts) : undefined,
    broadcast: statement.broadcast && JSON.stringify(statement.broadcast),
  }
  return Object.entries(prefixes).flatMap(([name, prefix]) =>
    [values[name as keyof typeof prefixes] ?? []].flat().map((value) => prefix + value),
  )
}

/** Reads the notes of a sealed export. `otherNotes` are those that are not part of the statement. */
export const parseStatement = (notes: readonly string[]): LedgerStatement & { readonly otherNotes: readonly string[] } => {
  const read = (prefix: string): readonly string[] =>
    notes.filter((note) => note.startsWith(prefix)).map((note) => note.slice(prefix.length))
  const resolvedGaps = read(prefixes.resolutions).map((value) => tryParseJson(value) as Partial<CoverageGap> | undefined)
  const resolutions = new Map(resolvedGaps.map((gap) => [`${gap?.from} (${gap?.cause})`, gap?.resolution]))
  const parseGap = (value: string): CoverageGap => {
    const [from = '', , to = '', cause = ''] = value.split(' ')
    return {
      from,
      to: to === 'open' ? null : to,
      cause: cause.slice(1, -1) as CoverageGap['cause'],
      cleanStop: value.endsWith(cleanStopSuffix) || undefined,
      resolution: resolutions.get(`${from} ${cause}`),
    }
  }
  return {
    coverageSince: read(prefixes.coverageSince)[0],
    gaps: read(prefixes.gaps).map(parseGap),
    expiredBefore: read(prefixes.expiredBefore)[0],
    zone: read(prefixes.zone)[0],
    createdAt: read(prefixes.createdAt)[0],
    unreportedChanges: tryParseJson(read(prefixes.unreportedChanges)[0] ?? '') as readonly StatedOwnerChange[] | undefined,
    owners: tryParseJson(read(prefixes.owners)[0] ?? '') as RoomOwners | undefined,
    earlierBroadcasts: tryParseJson(read(prefixes.earlierBroadcasts)[0] ?? '') as readonly StatedEnd[] | undefined,
    broadcast: tryParseJson(read(prefixes.broadcast)[0] ?? '') as BroadcastFigures | undefined,
    otherNotes: notes.filter((note) => !Object.values(prefixes).some((prefix) => note.startsWith(prefix))),
  }
}
