import { packTime } from '#index/projectors'
import { getFactAttribution, type Initiator, type OwnerChange, type StatedReason } from '#room'
import { requesterColumns } from '../common/filters.js'
import {
  matchAnyColumn,
  optionalCondition,
  parseViewColumn,
  periodConditions,
  type AnyOf,
  type PagedQuery,
  type PageRequest,
  type Row,
  type SqlCondition,
} from '../common/paging.js'

export interface OwnerChangeFilter {
  /** Matches changes with `from` ≤ `at` < `to` (RFC 3339, UTC, with milliseconds). */
  readonly from?: string | undefined
  readonly to?: string | undefined
  readonly roomId?: string | undefined
  /** Matches the previous, last known, or new owner. */
  readonly account?: string | undefined
  /** Matches the actor of a reported change, the requester's ID or name, or the person that the requester acted for. */
  readonly by?: string | undefined
  /** Matches any of these initiators. */
  readonly initiator?: readonly Initiator[] | undefined
  /** Default: `desc`. */
  readonly order?: 'asc' | 'desc' | undefined
}

export interface IndexedOwnerChange extends OwnerChange, Pick<StatedReason, 'reasonErased'> {
  readonly roomId: string
  /** The last known name of the room in that broadcast. */
  readonly roomName: string | null
  /** The previous owner in the trail, if no callback reported the change. Others may have owned the room in between. */
  readonly lastKnownOwner?: string
}

const roomName = `(SELECT room_name_json FROM broadcasts WHERE room_id = owner_changes.room_id AND life = owner_changes.life)`

/** The new owner in the previous change of the same broadcast, or else the broadcast's first owner. */
const lastKnownOwner = `coalesce(
  (SELECT iif(life = owner_changes.life, to_account, NULL) FROM owner_changes AS earlier
   WHERE room_id = owner_changes.room_id AND (at, sequence) < (owner_changes.at, owner_changes.sequence)
   ORDER BY at DESC, sequence DESC LIMIT 1),
  (SELECT account FROM ownerships WHERE room_id = owner_changes.room_id AND life = owner_changes.life AND is_first = 1)
)`

/** These fields are read with the page, so that a new room name or a late fact does not rewrite other rows. */
export const ownerChangeView = `view, ${roomName} AS room_name_json, iif(from_account IS NULL, ${lastKnownOwner}, NULL) AS last_known_owner`

export const toOwnerChange = (row: Row): IndexedOwnerChange => {
  const change = parseViewColumn<IndexedOwnerChange>(row)
  return Object.assign(
    change,
    { roomName: JSON.parse(String(row['room_name_json'])) as string | null },
    row['last_known_owner'] === null ? undefined : { lastKnownOwner: String(row['last_known_owner']) },
    change.attribution && { attribution: getFactAttribution(change, ['owner']) },
  )
}

/** Matches the changes whose previous, last known, or new owner is one of the accounts. It uses no index. */
export const involvesAnyAccount = (anyOf: AnyOf | undefined): readonly SqlCondition[] => {
  if (anyOf === undefined) {
    return []
  }
  const accounts = [anyOf].flat()
  const list = accounts.map(() => '?').join()
  return [[`(coalesce(from_account, ${lastKnownOwner}) IN (${list}) OR +to_account IN (${list}))`, ...accounts, ...accounts]]
}

/** Builds the query for a page of owner changes. Each filter has an index in the order of the list. */
export const buildOwnerChangesQuery = (filter: OwnerChangeFilter & Pick<PageRequest, 'cursor'>): PagedQuery => {
  const { roomId, account, by, order } = filter
  const initiators = filter.initiator && [...new Set(filter.initiator)]
  const query = {
    table: 'owner_changes',
    order: ['at', 'room_id', 'sequence'],
    packers: { at: packTime },
    descending: order !== 'asc',
    view: ownerChangeView,
  }
  const period = periodConditions(filter, query.descending)
  const selection = initiators ? [...period, [`+initiator IN (${initiators.map(() => '?').join()})`, ...initiators] as const] : period
  // The actor of an unreported change only discovered it.
  const isMadeBy = optionalCondition(by, `? IN (iif(from_account IS NULL, NULL, actor), ${requesterColumns.join()}, on_behalf_of)`)
  if (roomId !== undefined) {
    return { ...query, where: [['room_id = ?', roomId], ...selection, ...involvesAnyAccount(account), ...isMadeBy] }
  }
  if (account !== undefined) {
    return {
      ...query,
      oneOf: [...matchAnyColumn(['from_account', 'to_account'], account), matchLastKnownOwner(account)],
      where: [...selection, ...isMadeBy],
    }
  }
  if (by !== undefined) {
    return { ...query, oneOf: matchAnyColumn(['actor', ...requesterColumns, 'on_behalf_of'], by), where: [...selection, ...isMadeBy] }
  }
  return { ...query, ...(initiators && { oneOf: initiators.map((initiator) => ['initiator = ?', initiator] as const) }), where: period }
}

/** Matches unreported changes. The test of the room is redundant, but saves computing the last known owner in most rooms. */
const matchLastKnownOwner = (account: string): SqlCondition => [
  `from_account IS NULL AND +room_id IN (SELECT room_id FROM named_owners WHERE account = ?) AND to_account != ? AND ${lastKnownOwner} = ?`,
  account,
  account,
  account,
]
