import type { OnAirReport, RoomEvent } from '#room'
import type { Schemas } from '../api/client.js'
import { markName } from '../components/sentence.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

/** The event data fields that are used to summarize an event. Each event type has only some of them. */
export interface EventData {
  readonly roomId?: string
  readonly operationId?: string
  readonly owner?: string
  readonly from?: string
  readonly to?: string
  readonly info?: object
  readonly entries?: object
  readonly keys?: readonly string[]
  readonly change?: 'add' | 'delete'
  readonly admins?: readonly string[]
  readonly exists?: boolean
  readonly parameters?: { readonly newOwner?: string }
  readonly requestedBy?: Schemas['Requester']
  /** Null if it was erased. */
  readonly reason?: string | null
  readonly vendor?: { readonly errorCode?: number; readonly errorInfo?: string }
  /** The HTTP status of a request in the access log. */
  readonly status?: number
}

/** The parts that stored events and feed events have in common. */
export interface DescribedEvent {
  readonly type: string
  readonly data: EventData
  readonly actor?: Schemas['Actor'] | undefined
  /** Set if the event belongs to a command that was sent through this service. */
  readonly operationId?: string | undefined
  readonly attribution?: 'unique' | 'ambiguous' | undefined
  readonly source?: 'callback' | 'command' | 'reconciliation' | undefined
  readonly timeSource?: string | undefined
}

/** Each of these types must have a sentence of its own. Any other type gets a generic sentence. */
type SummarizedType =
  | RoomEvent['type']
  | OnAirReport['type']
  | 'LegalHoldPlaced'
  | 'LegalHoldReleased'
  | 'AnomalyReviewed'
  | 'AuditAccessed'

const actorKinds = { app_user: 'account', api_key: 'apiClient', system: 'system', unknown: undefined } as const

export const fromFeedEvent = ({ type, data, authtype, authid, origin, timesource, operationid }: Schemas['CloudEvent']): DescribedEvent => {
  const kind = actorKinds[authtype]
  return {
    type: type.replace('room-ledger.', ''),
    data: data as EventData,
    actor: kind && { kind, id: authid },
    source: origin,
    timeSource: timesource,
    operationId: operationid,
  }
}

/** The vendor often repeats every room property in an update. A summary lists the properties by name only up to this number. */
const maxNamedFields = 3

/** Returns functions that describe an event's type, actor, and content. Display the descriptions with `Sentence`. */
export const useEventDescriptions = () => {
  const { eventTypes, event: eventTexts, eventSummaries: texts, actor: actorTexts, fields, problems } = useUiStrings()

  const describeActor = (actor: Schemas['Actor'] | undefined): string => {
    if (!actor || (actor.kind === 'system' && actor.id === 'unknown')) {
      return actorTexts.unknown
    }
    const name = markName(actor.id)
    return { account: name, apiClient: actorTexts.apiClient(name), system: actorTexts.system }[actor.kind]
  }

  const describeRequester = ({ id, name, onBehalfOf }: Omit<Schemas['Requester'], 'kind'>): string =>
    actorTexts.requester({ id: markName(id), name: name && markName(name), onBehalfOf: onBehalfOf && markName(onBehalfOf) })

  const summarizeOwnerChange = ({ data: { from, to = '' }, actor, source }: DescribedEvent, who: string): string => {
    if (source === 'reconciliation') {
      return texts.ownerFound(markName(to))
    }
    const isHandover = from !== undefined && actor?.id === from
    return isHandover ? texts.handedOver(markName(from), markName(to)) : texts.ownerChanged(who, from && markName(from), markName(to))
  }

  const buildSummary = (event: DescribedEvent): string => {
    const { data, actor, source } = event
    const type = event.type as SummarizedType
    // The vendor attributes every command to this service's admin account. That name is not informative, so show a generic label.
    const reportedActor = event.operationId && actor?.kind === 'apiClient' ? actorTexts.unnamedClient : describeActor(actor)
    const who = data.requestedBy ? describeRequester(data.requestedBy) : reportedActor
    const owner = data.owner && markName(data.owner)
    const isFoundByCheck = source === 'reconciliation'
    if (isFoundByCheck && event.timeSource === 'received' && event.operationId !== undefined) {
      return texts.okFinding
    }
    switch (type) {
      case 'RoomCreated':
        return texts.created(who, owner === who ? undefined : owner)
      case 'RoomUpdated': {
        const names = Object.keys(data.info ?? {}).map((name) => getFieldLabel(fields, name))
        return isFoundByCheck ? texts.updateFound : texts.updated(who, names.length <= maxNamedFields ? names : [])
      }
      case 'OwnerChanged':
        return summarizeOwnerChange(event, who)
      case 'RoomDestroyed':
        return isFoundByCheck ? texts.roomGone : texts.destroyed(who)
      case 'RoomMetadataSet':
        return texts.metadataSet(who, Object.keys(data.entries ?? {}))
      case 'RoomMetadataDeleted':
        return texts.metadataDeleted(who, data.keys ?? [])
      case 'RoomAdminsChanged':
        return (data.change === 'add' ? texts.adminsAdded : texts.adminsRemoved)(who, data.admins?.map(markName) ?? [])
      case 'RoomObserved':
        return data.exists ? texts.roomFound(owner) : texts.roomGone
      case 'RoomCreationRequested':
      case 'RoomUpdateRequested':
      case 'RoomDestructionRequested':
      case 'AnomalyReviewed':
        return texts[type](who)
      case 'OwnerChangeRequested':
        return texts[type](who, markName(data.parameters?.newOwner ?? '–'))
      case 'AuditAccessed':
        return data.status === 403 ? texts.accessDenied(who) : texts.accessed(who)
      case 'RequestRejected':
        return texts[type](problems.vendorError(data.vendor ?? {}))
      case 'RequestAccepted':
      case 'RequestUnresolved':
      case 'SubjectErased':
      case 'SeatsChanged':
      case 'PresenceChanged':
      case 'LegalHoldPlaced':
      case 'LegalHoldReleased':
        return texts[type]
      default:
        return texts.other(type satisfies never)
    }
  }

  /** Chinese puts a space after a Latin name, but not after a Chinese one such as 服务商. */
  const summarize = (event: DescribedEvent): string => buildSummary(event).replace(/^(\p{Script=Han}+) (?=\p{Script=Han})/u, '$1')

  return {
    getTitle: (type: string): string => getFieldLabel({ ...eventTypes, ...eventTexts.otherTypes }, type),
    describeActor,
    describeRequester,
    summarize,
  }
}
