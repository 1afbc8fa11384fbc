import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Link, useParams } from '@tanstack/react-router'
import { useEffect, useState } from 'react'
import { addressOf, api } from '../api/client.js'
import { itemsOf } from '../api/pages.js'
import { useCan } from '../api/session.js'
import { BroadcastsTable } from '../broadcasts/broadcasts-table.js'
import { Figure, Sums, useSums } from '../broadcasts/sums.js'
import { addDays, usePeriod } from '../broadcasts/period.js'
import { useFilters } from '../parts/filters.js'
import { Dialog, Field, Form, Submit } from '../parts/form.js'
import { Button, Copy, Failure, Loaded, Notice, Page, Section } from '../parts/page.js'
import { Pair, RoomLink } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { OwnedNow } from './owned-now.js'

/** What is known of one account of the vendor's: what it owns, what it owned, what that came to, and what names it. */
export const Account = () => {
  const { account } = useParams({ from: '/accounts/$account' })
  const texts = useTexts().account
  const can = useCan()
  const [isErasing, setErasing] = useState(false)
  return (
    <Page
      title={texts.title(account)}
      actions={
        <>
          <Copy text={account} />
          <Link to="/broadcasts" search={{ owner: account }}>
            {texts.broadcasts}
          </Link>
          {can('admin') && <Button kind="plain" label={texts.erasing.title} onClick={() => setErasing(true)} />}
        </>
      }
    >
      <OwnedNow account={account} />
      <Broadcasts account={account} />
      {can('audit:read') && <AccountEvents account={account} />}
      {isErasing && <EraseAccount account={account} onClose={() => setErasing(false)} />}
    </Page>
  )
}

/** What the account's broadcasts came to between two dates, at first of the last 30 days: together, by room, and one by one. */
const Broadcasts = ({ account }: { readonly account: string }) => {
  const { broadcasts: texts, account: words, fields, frame } = useTexts()
  const [search, change] = useFilters()
  const { from, to, dates, today } = usePeriod(search)
  const selection = { from, to, owner: account }
  const { data } = useSums('owner', selection)
  const rooms = useSums('room', selection)
  const sum = data && itemsOf(data).find(({ key }) => key === account)
  const [first, last] = [dates[0]!, dates.at(-1)!]
  const choose = (name: 'from' | 'to', date: string) => {
    const days = { from: first, to: last, [name]: date }
    if (date) {
      change({ ...search, ...(days.from > days.to ? { from: date, to: date } : days) })
    }
  }
  const title = search['from'] || search['period'] ? `${first} – ${last}` : texts.lastDays
  return (
    <>
      <Section title={words.summary}>
        <Form className="fields">
          <Field label={words.from} type="date" max={today} value={first} onChange={({ target }) => choose('from', target.value)} />
          <Field label={words.to} type="date" max={today} value={last} onChange={({ target }) => choose('to', target.value)} />
          <Button label={words.lastWeek} onClick={() => change({ period: 'week', date: addDays(today, -7) })} />
        </Form>
        {sum && (
          <dl className="pairs figures">
            <Pair name={frame.rooms} value={<Figure value={rooms.data && itemsOf(rooms.data).length} isLeast={rooms.hasNextPage} />} />
            <Pair name={texts.time} value={<Figure value={Math.round(sum.seconds)} isLeast={sum.uncertain > 0} isTime />} />
            <Pair name={texts.count} value={<Figure value={sum.broadcasts} />} />
            <Pair name={fields.totalViewers} value={<Figure value={sum.viewers} isLeast={sum.withoutStatistics > 0} />} />
            <Pair name={fields.totalGiftCoins} value={<Figure value={sum.giftCoins} isLeast={sum.withoutStatistics > 0} />} />
          </dl>
        )}
      </Section>
      <BroadcastsTable title={words.rooms} selection={selection} />
      <Sums by="room" title={title} selection={selection} />
    </>
  )
}

/** Shows what an erasure would do, and does it. The reason is for good, so it is asked for. */
const EraseAccount = ({ account, onClose }: { readonly account: string; readonly onClose: () => void }) => {
  const texts = useTexts().account.erasing
  const queryClient = useQueryClient()
  const counted = api.useMutation('post', '/v1/erasures')
  const erased = api.useMutation('post', '/v1/erasures', { onSuccess: () => queryClient.invalidateQueries() })
  const { mutate: count } = counted
  useEffect(() => count({ params: { query: { dryRun: true } }, body: { account, reason: '–' } }), [account, count])
  const data = erased.data ?? counted.data
  return (
    <Dialog title={texts.title} onClose={onClose}>
      {data && (
        <Notice title={erased.data ? texts.done : texts.would(data.events, data.rooms)}>
          {data.remaining.map((sentence) => (
            <span key={sentence} className="line">
              {sentence}
            </span>
          ))}
        </Notice>
      )}
      <Failure error={erased.error ?? counted.error} />
      {!erased.data && (
        <Form onSend={(read) => erased.mutate({ body: { account, reason: read('reason') } })}>
          <Field label={texts.reason} name="reason" required maxLength={500} />
          <div className="row">
            <Submit label={texts.title} isDangerous disabled={erased.isPending || !data} />
          </div>
        </Form>
      )}
    </Dialog>
  )
}

/** An event as an export has it. */
interface Exported {
  readonly id: string
  readonly type: string
  readonly data: { readonly roomId?: string }
  readonly metadata: { readonly occurredAt?: string; readonly recordedAt: string }
}

/** So many are shown; the export has them all. */
const most = 200

/** Every event that names the account, as owner, administrator or as who did it. */
const AccountEvents = ({ account }: { readonly account: string }) => {
  const { account: texts, history, rooms, types } = useTexts()
  const address = (format: string) => addressOf(`/v1/audit/export?${new URLSearchParams({ format, account })}`)
  // Each call stands in the access log.
  const query = useQuery({
    queryKey: ['events of', account],
    queryFn: ({ signal }) => firstEvents(address('ndjson'), signal),
    staleTime: Infinity,
  })
  const columns: readonly Column<Exported>[] = [
    { title: history.when, cell: ({ metadata }) => <Time at={metadata.occurredAt ?? metadata.recordedAt} /> },
    {
      title: history.what,
      cell: ({ id, type }) => (
        <Link to="/events/$eventId" params={{ eventId: id }}>
          {types[type as keyof typeof types] ?? type}
        </Link>
      ),
    },
    { title: rooms.room, cell: ({ data }) => data.roomId && <RoomLink roomId={data.roomId} /> },
  ]
  return (
    <Section
      title={texts.events}
      actions={['ndjson', 'csv'].map((format) => (
        <a key={format} href={address(format)} download={`${account}.${format}`}>
          {texts.export(format.toUpperCase())}
        </a>
      ))}
    >
      <Loaded query={query}>
        {(events) => (
          <>
            {events.length === most && <p className="quiet">{texts.first(most)}</p>}
            <Table label={texts.events} columns={columns} rows={events} keyOf={({ id }) => id} none={texts.noEvents} />
          </>
        )}
      </Loaded>
    </Section>
  )
}

/** @returns the first events of an export that is still being sent; the rest is not fetched */
const firstEvents = async (address: string, signal: AbortSignal): Promise<readonly Exported[]> => {
  const response = await fetch(address, { signal })
  if (!response.ok) {
    throw await response.json()
  }
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader()
  const events: Exported[] = []
  let rest = ''
  for (let part = await reader.read(); !part.done && events.length < most; part = await reader.read()) {
    const lines = (rest + part.value).split('\n')
    rest = lines.pop()!
    events.push(...lines.map((line) => JSON.parse(line).content).filter(Boolean))
  }
  await reader.cancel()
  return events.slice(0, most)
}
