import { Link, useParams } from '@tanstack/react-router'
import { flattenPages } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { BroadcastsTable } from '../broadcasts/broadcasts-table.js'
import {
  StatisticsFootnotes,
  KeyFigures,
  Quantity,
  TotalsDownload,
  TotalsSection,
  useBroadcastTotals,
  type BroadcastFilter,
} from '../broadcasts/totals.js'
import { addDays, usePeriod, usePeriodName, type Period } from '../broadcasts/period.js'
import { DateField } from '../components/date-field.js'
import { useFilters } from '../components/filters.js'
import { Form } from '../components/form.js'
import { Button, CopyButton, EmptyState, Page, QueryResult, Section } from '../components/page.js'
import { DescriptionItem } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import { AccountEvents } from './account-events.js'
import { OwnedRooms } from './owned-rooms.js'
import { PersonalData } from './personal-data.js'

/** Shows a vendor account: its totals in a period, the rooms that it owns now, its broadcasts, and the events that mention it. */
export const AccountPage = () => {
  const { account } = useParams({ from: '/accounts/$account' })
  const texts = useUiStrings().account
  const hasScope = useHasScope()
  const [search] = useFilters()
  const period = usePeriod(search)
  const periodName = usePeriodName(period).name
  const selection = { from: period.from, to: period.to, owner: account }
  return (
    <Page
      title={account}
      description={
        <span className="copyable">
          {texts.subtitle} <CopyButton text={account} label={texts.copyId} />
        </span>
      }
      actions={
        <Link className="button" to="/broadcasts" search={{ owner: account }}>
          {texts.broadcasts}
        </Link>
      }
    >
      <PeriodFields period={period} />
      <Section title={texts.summary} description={periodName} actions={<TotalsDownload by="owner-day" selection={selection} />} isCard>
        <AccountTotals selection={selection} />
      </Section>
      <OwnedRooms account={account} />
      <BroadcastsTable title={texts.ownedInPeriod} selection={selection} />
      <TotalsSection by="room" title={periodName} selection={selection} />
      <StatisticsFootnotes />
      <PersonalData account={account} />
      {hasScope('audit:read') && <AccountEvents account={account} />}
    </Page>
  )
}

const PeriodFields = ({ period: { dates, today } }: { readonly period: Period }) => {
  const { account: texts, broadcasts } = useUiStrings()
  const [search, setFilters] = useFilters()
  const [first, last] = [dates[0]!, dates.at(-1)!]
  const setDate = (name: 'from' | 'to', date: string) => {
    const range = { from: first, to: last, [name]: date }
    const isReversed = range.from > range.to
    setFilters({ ...search, ...(isReversed ? { from: date, to: date } : range) })
  }
  return (
    <Form className="fields">
      <DateField label={texts.from} max={today} value={first} onChange={(date) => setDate('from', date)} />
      <DateField label={texts.to} max={today} value={last} edge="last" onChange={(date) => setDate('to', date)} />
      <Button label={broadcasts.last7Days} onClick={() => setFilters({ period: '7d' })} />
      <Button label={texts.lastWeek} onClick={() => setFilters({ period: 'week', date: addDays(today, -7) })} />
    </Form>
  )
}

const AccountTotals = ({ selection }: { readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, layout } = useUiStrings()
  const owners = useBroadcastTotals('owner', selection)
  const rooms = useBroadcastTotals('room', selection)
  return (
    <QueryResult query={owners}>
      {(data) => {
        const totals = flattenPages(data).find(({ key }) => key === selection.owner)
        if (!totals) {
          return <EmptyState title={texts.empty} />
        }
        return (
          <KeyFigures totals={totals}>
            <DescriptionItem
              name={layout.rooms}
              value={<Quantity value={rooms.data && flattenPages(rooms.data).length} isLowerBound={rooms.hasNextPage} />}
            />
            <DescriptionItem name={texts.count} value={<Quantity value={totals.broadcasts} />} />
          </KeyFigures>
        )
      }}
    </QueryResult>
  )
}
