import { useQuery } from '@tanstack/react-query'
import { buildExportUrl } from '../api/download-urls.js'
import { EventLink, RoomLink } from '../components/inline.js'
import { DownloadLink, QueryResult, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { EventSummary } from '../events/event-summary.js'
import { fetchFirstEvents, maxShownEvents, type ExportedEvent } from '../events/exported-events.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'

/** Lists the events that mention the account as an owner, an admin, or the actor. */
export const AccountEvents = ({ account }: { readonly account: string }) => {
  const texts = usePageStrings(accountTexts)
  const { history, rooms } = useUiStrings()
  const exportUrl = (format: string) => buildExportUrl(format, { account })
  // Never refetch automatically, because every export request is recorded in the access log.
  const query = useQuery({
    queryKey: ['events of', account],
    queryFn: ({ signal }) => fetchFirstEvents(exportUrl('ndjson'), signal),
    staleTime: Infinity,
  })
  const columns: readonly TableColumn<ExportedEvent>[] = [
    {
      title: history.event,
      cell: ({ id, type, data, metadata: { actor, source, timeSource, operationId } }) => (
        <EventLink eventId={id}>
          <EventSummary event={{ type, data, actor, source, timeSource, operationId }} />
        </EventLink>
      ),
    },
    {
      title: rooms.room,
      className: 'when self-evident',
      cell: ({ id, data: { roomId }, metadata }) =>
        roomId && <RoomLink roomId={roomId} broadcastOf={{ occurredAt: metadata.occurredAt ?? metadata.recordedAt, eventId: id }} />,
    },
    {
      title: history.time,
      className: 'when self-evident',
      cell: ({ metadata }) => <Time at={metadata.occurredAt ?? metadata.recordedAt} />,
    },
  ]
  return (
    <Section
      title={texts.events}
      actions={['ndjson', 'csv'].map((format) => (
        <DownloadLink
          key={format}
          kind="plain"
          label={texts.export(format.toUpperCase())}
          href={exportUrl(format)}
          fileName={`${account}.${format}`}
        />
      ))}
    >
      <QueryResult query={query}>
        {(events) => (
          <>
            {events.length === maxShownEvents && <p className="quiet">{texts.truncated(maxShownEvents)}</p>}
            <Table
              label={texts.events}
              columns={columns}
              rows={events}
              pageSize={20}
              keyOf={({ id }) => id}
              emptyText={texts.noEvents}
              hasMore={events.length === maxShownEvents}
              hasDownload
            />
          </>
        )}
      </QueryResult>
    </Section>
  )
}
