import { useParams } from '@tanstack/react-router'
import { formatCredential, getRoomIdOfStream } from '#room'
import type { Schemas } from '../api/client.js'
import { AccountWithAvatar, DescriptionItem, Erased, OperationLink, RoomLink } from '../components/inline.js'
import { CopyableText, Page, QueryResult, Section } from '../components/page.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { SystemActor, TimeOrRange } from '../components/provenance.js'
import { useEventDescriptions, type DescribedEvent, type EventData } from './describe-event.js'
import { EventSummary } from './event-summary.js'
import { EventValues } from './event-values.js'
import { StoredEventJson, useStoredEvent } from './stored-event.js'

interface EventMetadata extends Pick<DescribedEvent, 'actor' | 'source' | 'timeSource' | 'operationId' | 'attribution'> {
  readonly occurredAt?: string
  readonly occurredAfter?: string
}

/** Explains one stored event and links to its room and operation. */
export const EventPage = () => {
  const { eventId } = useParams({ from: '/events/$eventId' })
  const texts = useUiStrings().auditLinks
  const { getTitle } = useEventDescriptions()
  const query = useStoredEvent(eventId)
  return (
    <Page title={query.data ? getTitle(query.data.content.type) : texts.event} description={<CopyableText text={eventId} />}>
      <QueryResult query={query}>{(event) => <EventDetails event={event} />}</QueryResult>
    </Page>
  )
}

const EventDetails = ({ event }: { readonly event: Schemas['KeptEvent'] }) => {
  const { event: texts, rooms, operations, history, fields, sources } = useUiStrings()
  const { content, recordedAt, callback } = event
  const storedData = content.data as EventData
  const data = { ...storedData, requestedBy: event.requestedBy ?? storedData.requestedBy }
  const isReasonErased = event.reasonErased ?? data.reason === null
  const {
    actor,
    source,
    timeSource,
    attribution,
    occurredAt,
    occurredAfter,
    operationId = data.operationId,
  } = content.metadata as EventMetadata
  const describedEvent = { type: content.type, data, actor, source, timeSource, operationId, attribution }
  const roomId = getRoomIdOfStream(content.stream) ?? storedData.roomId
  const reference = { occurredAt: occurredAt ?? recordedAt, eventId: content.id }
  const within = occurredAt && occurredAfter ? { after: occurredAfter, by: occurredAt } : undefined
  return (
    <>
      <div className="card">
        <p className="result">
          <EventSummary event={describedEvent} />
        </p>
        <dl className="properties">
          <DescriptionItem name={rooms.room} value={roomId && <RoomLink roomId={roomId} broadcastOf={reference} />} />
          <DescriptionItem
            name={operations.operation}
            value={operationId && <OperationLink operationId={operationId}>{operationId}</OperationLink>}
          />
          <ActorItems event={describedEvent} />
          <DescriptionItem name={fields.reason} value={isReasonErased ? <Erased /> : (event.reason ?? data.reason)} />
          <DescriptionItem name={texts.occurred} value={occurredAt && <TimeOrRange at={within ? null : occurredAt} within={within} />} />
          <DescriptionItem name={texts.recorded} value={<Time at={recordedAt} precise />} />
          <DescriptionItem name={texts.source} value={callback ? history.sender(callback) : source && sources[source]} />
        </dl>
      </div>
      <EventValues data={content.data} />
      <Section title={texts.stored}>
        <StoredEventJson event={event} />
      </Section>
    </>
  )
}

/** Shows who caused an event. For a command, the requester differs from the account that the vendor saw, so both are listed. */
const ActorItems = ({ event }: { readonly event: DescribedEvent }) => {
  const { actor: texts, operations, history, userMenu, fields } = useUiStrings()
  const requester = event.data.requestedBy
  const { actor, source } = event
  const isVendorAccount = actor?.kind === 'apiClient' && source !== 'command'
  const actorName = actor?.kind === 'system' ? <SystemActor id={actor.id} source={source} /> : actor?.id
  const actorLabel = actor?.kind === 'account' ? <AccountWithAvatar account={actor.id} /> : actorName
  return (
    <>
      {requester && (
        <DescriptionItem
          name={operations.requestedBy}
          value={texts.credential(formatCredential(requester), userMenu.kinds[requester.kind])}
        />
      )}
      <DescriptionItem name={fields.onBehalfOf} value={requester?.onBehalfOf} />
      {(isVendorAccount || !requester) && (
        <DescriptionItem name={isVendorAccount ? texts.vendorAccount : history.actor} value={actorLabel} />
      )}
    </>
  )
}
