import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useParams } from '@tanstack/react-router'
import { useEffect, useState } from 'react'
import { withBasePath, api } from '../api/client.js'
import { flattenPages } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { BroadcastsTable } from '../broadcasts/broadcasts-table.js'
import { Quantity, TotalsSection, useBroadcastTotals } from '../broadcasts/totals.js'
import { addDays, usePeriod } from '../broadcasts/period.js'
import { useFilters } from '../components/filters.js'
import { Dialog, Field, Form, SubmitButton } from '../components/form.js'
import { Button, CopyButton, ErrorNotice, QueryResult, Notice, Page, Section } from '../components/page.js'
import { DescriptionItem, RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { OwnedRooms } from './owned-rooms.js'

/** Shows a vendor account: the rooms it owns now, its past broadcasts and their totals, and the events that mention it. */
export const AccountPage = () => {
  const { account } = useParams({ from: '/accounts/$account' })
  const texts = useUiStrings().account
  const can = useHasScope()
  const [isErasing, setErasing] = useState(false)
  return (
    <Page
      title={texts.title(account)}
      actions={
        <>
          <CopyButton text={account} />
          <Link to="/broadcasts" search={{ owner: account }}>
            {texts.broadcasts}
          </Link>
          {can('admin') && <Button kind="plain" label={texts.erasure.title} onClick={() => setErasing(true)} />}
        </>
      }
    >
      <OwnedRooms account={account} />
      <AccountBroadcasts account={account} />
      {can('audit:read') && <AccountEvents account={account} />}
      {isErasing && <EraseAccount account={account} onClose={() => setErasing(false)} />}
    </Page>
  )
}

/** Shows the account's broadcasts in a date range (default: the last 30 days) as a summary, as a list, and grouped by room. */
const AccountBroadcasts = ({ account }: { readonly account: string }) => {
  const { broadcasts: texts, account: accountTexts, fields, layout } = useUiStrings()
  const [search, setFilters] = useFilters()
  const { from, to, dates, today } = usePeriod(search)
  const selection = { from, to, owner: account }
  const { data } = useBroadcastTotals('owner', selection)
  const rooms = useBroadcastTotals('room', selection)
  const totals = data && flattenPages(data).find(({ key }) => key === account)
  const [first, last] = [dates[0]!, dates.at(-1)!]
  const setDate = (name: 'from' | 'to', date: string) => {
    if (!date) {
      return
    }
    const range = { from: first, to: last, [name]: date }
    const isReversed = range.from > range.to
    setFilters({ ...search, ...(isReversed ? { from: date, to: date } : range) })
  }
  const title = search['from'] || search['period'] ? `${first} – ${last}` : texts.last30Days
  return (
    <>
      <Section title={accountTexts.summary}>
        <Form className="fields">
          <Field label={accountTexts.from} type="date" max={today} value={first} onChange={({ target }) => setDate('from', target.value)} />
          <Field label={accountTexts.to} type="date" max={today} value={last} onChange={({ target }) => setDate('to', target.value)} />
          <Button label={accountTexts.lastWeek} onClick={() => setFilters({ period: 'week', date: addDays(today, -7) })} />
        </Form>
        {totals && (
          <dl className="pairs figures">
            <DescriptionItem
              name={layout.rooms}
              value={<Quantity value={rooms.data && flattenPages(rooms.data).length} isLowerBound={rooms.hasNextPage} />}
            />
            <DescriptionItem
              name={texts.duration}
              value={<Quantity value={Math.round(totals.seconds)} isLowerBound={totals.uncertain > 0} isDuration />}
            />
            <DescriptionItem name={texts.count} value={<Quantity value={totals.broadcasts} />} />
            <DescriptionItem
              name={fields.totalViewers}
              value={<Quantity value={totals.viewers} isLowerBound={totals.withoutStatistics > 0} />}
            />
            <DescriptionItem
              name={fields.totalGiftCoins}
              value={<Quantity value={totals.giftCoins} isLowerBound={totals.withoutStatistics > 0} />}
            />
          </dl>
        )}
      </Section>
      <BroadcastsTable title={accountTexts.ownedInPeriod} selection={selection} />
      <TotalsSection by="room" title={title} selection={selection} />
    </>
  )
}

/** Previews an erasure with a dry run, then performs it. The user must enter a reason, which is stored permanently. */
const EraseAccount = ({ account, onClose }: { readonly account: string; readonly onClose: () => void }) => {
  const texts = useUiStrings().account.erasure
  const queryClient = useQueryClient()
  const preview = api.useMutation('post', '/v1/erasures')
  const erasure = api.useMutation('post', '/v1/erasures', { onSuccess: () => queryClient.invalidateQueries() })
  const { mutate: requestPreview } = preview
  useEffect(() => requestPreview({ params: { query: { dryRun: true } }, body: { account, reason: '–' } }), [account, requestPreview])
  const data = erasure.data ?? preview.data
  return (
    <Dialog title={texts.title} onClose={onClose}>
      {data && (
        <Notice title={erasure.data ? texts.done : texts.preview(data.events, data.rooms)}>
          {data.remaining.map((sentence) => (
            <span key={sentence} className="line">
              {sentence}
            </span>
          ))}
        </Notice>
      )}
      <ErrorNotice error={erasure.error ?? preview.error} />
      {!erasure.data && (
        <Form onSubmit={(read) => erasure.mutate({ body: { account, reason: read('reason') } })}>
          <Field label={texts.reason} name="reason" required maxLength={500} />
          <div className="row">
            <SubmitButton label={texts.title} isDangerous disabled={erasure.isPending || !data} />
          </div>
        </Form>
      )}
    </Dialog>
  )
}

/** The fields of an exported event that this page uses. */
interface ExportedEvent {
  readonly id: string
  readonly type: string
  readonly data: { readonly roomId?: string }
  readonly metadata: { readonly occurredAt?: string; readonly recordedAt: string }
}

/** The maximum number of events shown. The export contains all of them. */
const maxShownEvents = 200

/** Lists the events that mention the account as an owner, an admin, or the actor. */
const AccountEvents = ({ account }: { readonly account: string }) => {
  const { account: texts, history, rooms, eventTypes } = useUiStrings()
  const exportUrl = (format: string) => withBasePath(`/v1/audit/export?${new URLSearchParams({ format, account })}`)
  // Never refetch automatically, because every export request is recorded in the access log.
  const query = useQuery({
    queryKey: ['events of', account],
    queryFn: ({ signal }) => fetchFirstEvents(exportUrl('ndjson'), signal),
    staleTime: Infinity,
  })
  const columns: readonly TableColumn<ExportedEvent>[] = [
    { title: history.time, cell: ({ metadata }) => <Time at={metadata.occurredAt ?? metadata.recordedAt} /> },
    {
      title: history.event,
      cell: ({ id, type }) => (
        <Link to="/events/$eventId" params={{ eventId: id }}>
          {eventTypes[type as keyof typeof eventTypes] ?? type}
        </Link>
      ),
    },
    { title: rooms.room, cell: ({ data }) => data.roomId && <RoomLink roomId={data.roomId} /> },
  ]
  return (
    <Section
      title={texts.events}
      actions={['ndjson', 'csv'].map((format) => (
        <a key={format} href={exportUrl(format)} download={`${account}.${format}`}>
          {texts.export(format.toUpperCase())}
        </a>
      ))}
    >
      <QueryResult query={query}>
        {(events) => (
          <>
            {events.length === maxShownEvents && <p className="quiet">{texts.truncated(maxShownEvents)}</p>}
            <Table label={texts.events} columns={columns} rows={events} keyOf={({ id }) => id} emptyText={texts.noEvents} />
          </>
        )}
      </QueryResult>
    </Section>
  )
}

/** Reads the first `maxShownEvents` events of a streaming export, then cancels the download. */
const fetchFirstEvents = async (url: string, signal: AbortSignal): Promise<readonly ExportedEvent[]> => {
  const response = await fetch(url, { signal })
  if (!response.ok) {
    throw await response.json()
  }
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const events: ExportedEvent[] = []
  let partialLine = ''
  for (let chunk = await reader.read(); !chunk.done && events.length < maxShownEvents; chunk = await reader.read()) {
    const lines = (partialLine + chunk.value).split('\n')
    partialLine = lines.pop()!
    events.push(...lines.map((line) => JSON.parse(line).content).filter(Boolean))
  }
  await reader.cancel()
  return events.slice(0, maxShownEvents)
}
