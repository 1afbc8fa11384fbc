import { useHasScope } from '../api/session.js'
import { EventLink } from '../components/inline.js'
import { QueryResult } from '../components/page.js'
import { useEventDescriptions } from '../events/describe-event.js'
import { JsonDetails, StoredEventJson, useStoredEvent } from '../events/stored-event.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import type { HistoryEntry } from './section-types.js'

/** Shows the stored event behind a history entry. Users without the `audit:read` scope see only the entry itself. */
export const HistoryEntryDetails = ({ entry }: { readonly entry: HistoryEntry }) => {
  const texts = useUiStrings().event
  const canAudit = useHasScope()('audit:read')
  const title = useEventDescriptions().getTitle(entry.type)
  return (
    <div>
      <h3>
        <EventLink eventId={entry.eventId}>{title}</EventLink>
      </h3>
      <span className="line quiet">
        <Time at={entry.recordedAt} precise />
      </span>
      {canAudit ? <Evidence eventId={entry.eventId} /> : <JsonDetails label={texts.showJson} value={entry} />}
    </div>
  )
}

const Evidence = ({ eventId }: { readonly eventId: string }) => {
  const texts = useUiStrings().history
  return (
    <QueryResult query={useStoredEvent(eventId)}>
      {(event) => (
        <>
          {event.callback && <span className="line quiet">{texts.sender(event.callback)}</span>}
          <StoredEventJson event={event} />
        </>
      )}
    </QueryResult>
  )
}
