import { useParams } from '@tanstack/react-router'
import { api } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { JsonBlock, QueryResult, Page, Section } from '../components/page.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import type { HistoryEntry } from './shared.js'

/** Shows the stored event behind a history entry. Users without the `audit:read` scope see only the entry itself. */
export const HistoryEntryDetails = ({ entry }: { readonly entry: HistoryEntry }) => {
  const texts = useUiStrings()
  const canAudit = useHasScope()('audit:read')
  return (
    <div className="stack">
      <h3>
        {texts.eventTypes[entry.type as keyof typeof texts.eventTypes] ?? entry.type} <Time at={entry.recordedAt} precise />
      </h3>
      {canAudit ? <RawEvent eventId={entry.eventId} /> : <JsonBlock value={entry} />}
    </div>
  )
}

/** Shows a stored event in full. For a callback, this includes the sender and the exact body. */
export const RawEvent = ({ eventId }: { readonly eventId: string }) => {
  const texts = useUiStrings().history
  const event = api.useQuery('get', '/v1/audit/events/{eventId}', { params: { path: { eventId } } }, { staleTime: Infinity })
  return (
    <QueryResult query={event}>
      {({ callback, ...rest }) => (
        <>
          {callback && (
            <>
              <p className="quiet">{texts.sender(callback.receivedFrom, callback.command)}</p>
              <JsonBlock value={callback.body} />
            </>
          )}
          <JsonBlock value={rest} />
        </>
      )}
    </QueryResult>
  )
}

/** A page that shows one stored event in full. */
export const EventPage = () => {
  const { eventId } = useParams({ from: '/events/$eventId' })
  return (
    <Page title={useUiStrings().audit.event}>
      <Section title={eventId}>
        <RawEvent eventId={eventId} />
      </Section>
    </Page>
  )
}
