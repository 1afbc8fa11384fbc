/** Describes each field of a room's events once. Validation, erasure, and legal holds all read these rules. */
import type { livesEmptiedEventType } from '../state/emptied-lives.js'
import type { RoomEvent, RoomInfo } from '../events/events.js'
import { factTypes } from '../events/fact-types.js'
import { isObject } from './field-checks.js'
import {
  arrayOf,
  boolean,
  dictionary,
  number,
  object,
  oneOf,
  optional,
  string,
  stringOrNull,
  type FieldRules,
  type RulesFor,
} from './field-rules.js'
import type { OnAirReport } from '../on-air/events.js'
import type { reviewEventType } from '../events/reviews.js'

type RulesByType<Event extends { readonly type: string; readonly data: object }> = {
  readonly [Type in Event['type']]: RulesFor<Extract<Event, { readonly type: Type }>['data']>
}

const roomId = string('room')
const account = string('account')
const impersonal = string('other')

export const roomInfoRules: RulesFor<RoomInfo> = {
  roomName: optional(stringOrNull('appearance')),
  maxMemberCount: optional(number),
  isMessageDisabled: optional(boolean),
  coverUrl: optional(stringOrNull('appearance')),
  category: optional(arrayOf(number)),
  activityStatus: optional(number),
  isPublicVisible: optional(boolean),
  takeSeatMode: optional(impersonal),
  notice: optional(stringOrNull('appearance')),
  roomType: optional(impersonal),
  seatTemplate: optional(impersonal),
  isSeatEnabled: optional(boolean),
  maxSeatCount: optional(number),
  customInfo: optional(stringOrNull('free-text')),
  backgroundUrl: optional(stringOrNull('text')),
  isUnlimitedRoomEnabled: optional(boolean),
}
const info = object(roomInfoRules)
const statistics = object({
  totalViewers: optional(number),
  totalGiftsSent: optional(number),
  totalGiftCoins: optional(number),
  totalUniqueGiftSenders: optional(number),
  totalLikesReceived: optional(number),
})
const vendor = object({ requestId: optional(impersonal), errorCode: optional(number), errorInfo: optional(stringOrNull('text')) })
const requestedBy = object({ kind: impersonal, id: impersonal, name: optional(string('requester-name')), onBehalfOf: optional(account) })
const request = {
  operationId: impersonal,
  roomId,
  parameters: object({ ...roomInfoRules, owner: optional(account), newOwner: optional(account), isCloudRecordEnabled: optional(boolean) }),
  reason: optional(stringOrNull('free-text')),
  requestedBy,
}

export const roomEventRules: RulesByType<RoomEvent> & Record<typeof reviewEventType | typeof livesEmptiedEventType, FieldRules> = {
  RoomCreated: { roomId, owner: optional(account), info },
  RoomUpdated: { roomId, info },
  OwnerChanged: { roomId, from: optional(account), to: account },
  RoomDestroyed: {
    roomId,
    cause: stringOrNull('other'),
    statistics: optional(statistics),
    lastInfo: optional(object({ ...roomInfoRules, owner: optional(account), viewCount: optional(number) })),
  },
  RoomMetadataSet: { roomId, entries: dictionary },
  RoomMetadataDeleted: { roomId, keys: arrayOf(string('text')) },
  RoomAdminsChanged: { roomId, change: oneOf('add', 'delete'), admins: arrayOf(account) },
  RoomObserved: { roomId, exists: boolean, owner: optional(account), info: optional(info) },
  RoomCreationRequested: request,
  RoomUpdateRequested: request,
  OwnerChangeRequested: request,
  RoomDestructionRequested: request,
  RequestAccepted: { operationId: impersonal, vendor, statistics: optional(statistics) },
  RequestRejected: { operationId: impersonal, vendor, cause: optional(impersonal) },
  RequestUnresolved: { operationId: impersonal, cause: impersonal, vendor: optional(vendor) },
  SubjectErased: { erasureId: impersonal, cursors: optional(arrayOf(impersonal)) },
  LivesEmptied: { erasureId: impersonal },
  AnomalyReviewed: { eventId: impersonal, kinds: arrayOf(impersonal), note: stringOrNull('free-text'), requestedBy },
}

export const onAirEventRules: RulesByType<OnAirReport> = {
  SeatsChanged: { roomId, seats: arrayOf(object({ index: number, account: stringOrNull('account') })) },
  PresenceChanged: { roomId, accounts: arrayOf(account), online: boolean, cause: stringOrNull('other') },
}

const rulesByType: ReadonlyMap<string, FieldRules> = new Map(Object.entries({ ...roomEventRules, ...onAirEventRules }))

/** Returns the rules for an event's `data`, or undefined if events of this type do not belong to a room. */
export const findEventRules = (type: string): FieldRules | undefined => rulesByType.get(type)

const accountFieldsByFactType: ReadonlyMap<string, readonly string[]> = new Map(
  factTypes.map((type) => [type, Object.entries(findEventRules(type)!).flatMap(([name, { kind }]) => (kind === 'account' ? [name] : []))]),
)

/** Lists the accounts at the top level of a fact's data. The data need not be valid, and other events have no such accounts. */
export const listAccountsOfFact = ({ type, data }: { readonly type: string; readonly data: unknown }): readonly string[] =>
  (accountFieldsByFactType.get(type) ?? [])
    .flatMap((name) => (isObject(data) ? data[name] : []))
    .filter((value) => typeof value === 'string')
