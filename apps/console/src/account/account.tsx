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
import { addDays, usePeriod, usePeriodName, type Period } from '../components/period.js'
import { PeriodPicker, useSetPeriod } from '../components/period-picker.js'
import { Tabs } from '../components/tabs.js'
import { useFilters } from '../components/filters.js'
import { Form } from '../components/form.js'
import { Button, CopyButton, EmptyState, Page, QueryResult, Section } from '../components/page.js'
import { DescriptionItem } from '../components/inline.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { PersonOperations } from '../operations/operations.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'
import { AccountEvents } from './account-events.js'
import { OwnedRooms } from './owned-rooms.js'
import { PersonalData } from './personal-data.js'

/** Shows a vendor account: its totals in a period, the rooms that it owns now, its broadcasts, and the events that mention it. */
export const AccountPage = () => {
  const { account } = useParams({ from: '/accounts/$account' })
  const texts = usePageStrings(accountTexts)
  const { broadcasts, operations, takedowns, copyId } = useUiStrings()
  const hasScope = useHasScope()
  const [search] = useFilters()
  const period = usePeriod(search)
  const { name: periodName, asOf } = usePeriodName(period)
  const selection = { from: period.from, to: period.to, end: period.end, owner: account }
  return (
    <Page
      title={account}
      description={
        <span className="copyable">
          {texts.subtitle} <CopyButton text={account} label={copyId} />
        </span>
      }
      actions={
        <>
          {hasScope('audit:read') && (
            <Link className="button" to="/audit/people" search={{ person: account }}>
              {texts.activity}
            </Link>
          )}
          {hasScope('audit:read') && (
            <Link className="button" to="/audit/takedowns" search={{ owner: account }}>
              {takedowns.title}
            </Link>
          )}
          <Link className="button" to="/broadcasts" search={{ owner: account }}>
            {texts.broadcasts}
          </Link>
        </>
      }
    >
      <PersonOperations title={operations.onBehalfOf(account)} filter={{ onBehalfOf: account }} />
      <PersonOperations title={operations.sentWith(account)} filter={{ requestedBy: account }} />
      <PeriodFields period={period} />
      <Section
        title={texts.summary}
        description={asOf ? `${periodName} · ${asOf}` : periodName}
        actions={<TotalsDownload by="owner-day" selection={selection} />}
        isCard
      >
        <AccountTotals selection={selection} />
      </Section>
      <OwnedRooms account={account} />
      <Tabs
        label={texts.views}
        name="tab"
        tabs={[
          {
            value: 'broadcasts',
            label: broadcasts.count,
            content: <BroadcastsTable title={texts.broadcastsInPeriod} selection={selection} pageSize={10} />,
          },
          { value: 'rooms', label: broadcasts.byRoom, content: <TotalsSection by="room" title={periodName} selection={selection} /> },
          hasScope('audit:read') && { value: 'events', label: texts.eventsTab, content: <AccountEvents account={account} /> },
        ]}
      />
      <StatisticsFootnotes />
      <PersonalData account={account} />
    </Page>
  )
}

const PeriodFields = ({ period }: { readonly period: Period }) => {
  const texts = usePageStrings(accountTexts)
  const setPeriod = useSetPeriod()
  return (
    <Form className="fields">
      <PeriodPicker period={period} showsRange />
      <Button label={texts.lastWeek} onClick={() => setPeriod({ period: 'week', date: addDays(period.today, -7) })} />
    </Form>
  )
}

const AccountTotals = ({ selection }: { readonly selection: BroadcastFilter }) => {
  const { broadcasts: texts, layout } = useUiStrings()
  const owners = useBroadcastTotals('owner', selection)
  const rooms = useBroadcastTotals('room', selection)
  return (
    <>
      <QueryResult query={owners}>
        {(data) => {
          const totals = flattenPages(data).find(({ key }) => key === selection.owner)
          if (!totals) {
            return <EmptyState title={texts.empty} />
          }
          return (
            <KeyFigures totals={totals} isOfOneAccount>
              <DescriptionItem
                name={layout.rooms}
                value={<Quantity value={rooms.data && flattenPages(rooms.data).length} isLowerBound={rooms.hasNextPage} />}
              />
              <DescriptionItem name={texts.count} value={<Quantity value={totals.broadcasts} />} />
            </KeyFigures>
          )
        }}
      </QueryResult>
      <CoverageLines data={owners.data} />
    </>
  )
}
