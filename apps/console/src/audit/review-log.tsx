import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { getRoomIdOfStream, reviewEventType } from '#room'
import { buildExportUrl } from '../api/download-urls.js'
import { Erased, EventLink, RoomLink } from '../components/inline.js'
import { QueryResult } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { fetchFirstEvents, maxShownEvents, type ExportedEvent } from '../events/exported-events.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { anomaliesPageTexts } from '../texts/anomalies.js'

interface ReviewLogProps {
  readonly roomId: string | undefined
}

/** Lists the recorded reviews. A late callback can explain an anomaly, which then leaves the inbox together with its review. */
export const ReviewLog = ({ roomId }: ReviewLogProps) => {
  const texts = usePageStrings(anomaliesPageTexts).reviewLog
  const [isOpen, setOpen] = useState(false)
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>{texts.title(roomId)}</summary>
      {isOpen && <Reviews roomId={roomId} />}
    </details>
  )
}

const Reviews = ({ roomId }: ReviewLogProps) => {
  const texts = usePageStrings(anomaliesPageTexts).reviewLog
  const { audit } = usePageStrings(auditPageTexts)
  const { rooms, history, actor } = useUiStrings()
  const url = buildExportUrl('ndjson', { types: reviewEventType, ...(roomId && { roomId }) })
  // Every export request is recorded in the access log, so only opening the list or saving a review sends one.
  const query = useQuery({
    queryKey: ['get', '/v1/audit/anomalies', 'reviews', roomId],
    queryFn: ({ signal }) => fetchFirstEvents(url, signal),
    staleTime: Infinity,
    gcTime: 0,
  })
  const columns: readonly TableColumn<ExportedEvent>[] = [
    { title: history.time, className: 'when', cell: ({ metadata }) => <Time at={metadata.recordedAt} /> },
    { title: rooms.room, cell: ({ stream }) => <RoomLink roomId={getRoomIdOfStream(stream)!} /> },
    {
      title: audit.note,
      className: 'text',
      cell: ({ data: { note, requestedBy, eventId } }) => (
        <>
          {note === null ? <Erased /> : <q>{note}</q>}
          <span className="line quiet">
            {actor.requester(requestedBy!)} · <EventLink eventId={eventId!}>{audit.viewEvent}</EventLink>
          </span>
        </>
      ),
    },
  ]
  return (
    <QueryResult query={query}>
      {(reviews) => (
        <>
          {reviews.length === maxShownEvents && <p className="unsure">{texts.truncated(maxShownEvents)}</p>}
          <Table label={texts.table} columns={columns} rows={reviews} pageSize={10} keyOf={({ id }) => id} emptyText={texts.empty} />
        </>
      )}
    </QueryResult>
  )
}
