import { useQuery } from '@tanstack/react-query'
import { fetchFromService } from '../api/client.js'
import { buildExportUrl } from '../api/download-urls.js'
import { EventLink, RoomLink } from '../components/inline.js'
import { DownloadLink, QueryResult, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import type { DescribedEvent } from '../events/describe-event.js'
import { EventSummary } from '../events/event-summary.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'

/** The fields of an exported event that this page uses. */
interface ExportedEvent {
  readonly id: string
  readonly stream: string
  readonly type: string
  readonly data: DescribedEvent['data']
  readonly metadata: Pick<DescribedEvent, 'actor' | 'source' | 'timeSource' | 'operationId'> & {
    readonly occurredAt?: string
    readonly recordedAt: string
  }
}

/** The maximum number of events shown. The export contains all of them. */
const maxShownEvents = 200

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

/** Reads the first `maxShownEvents` events of a streaming export, then cancels the download. */
const fetchFirstEvents = async (url: string, signal: AbortSignal): Promise<readonly ExportedEvent[]> => {
  const response = await fetchFromService(url, { signal })
  if (!response.ok) {
    throw await response.json()
  }
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const events: ExportedEvent[] = []
  let partialLine = ''
  for (let chunk = await reader.read(); !chunk.done && events.length < maxShownEvents; chunk = await reader.read()) {
    const lines = (partialLine + chunk.value).split('\n')
    partialLine = lines.pop()!
    const contents = lines.map((line): ExportedEvent | undefined => JSON.parse(line).content).filter((event) => event !== undefined)
    // Every export includes the ledger's restore and erasure records, whatever its filter.
    events.push(...contents.filter(({ stream }) => stream !== 'restores' && stream !== 'erasures'))
  }
  await reader.cancel()
  return events.slice(0, maxShownEvents)
}
