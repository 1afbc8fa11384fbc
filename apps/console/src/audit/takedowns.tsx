import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { hasIndexLag } from '../api/completeness.js'
import { flattenPages, useLoadEveryPage, type PagedQuery } from '../api/pagination.js'
import { OwnersCell } from '../broadcasts/broadcasts-table.js'
import { EndedBy } from '../broadcasts/ended-by.js'
import { EvidencePageLink } from '../components/evidence-link.js'
import { FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { RoomLink } from '../components/inline.js'
import { Button, Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { TimeOrRange } from '../components/provenance.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { useUiStrings } from '../preferences/preferences.js'
import { AuditLayout } from './audit-layout.js'
import { auditListOptions, ListSummary, useAuditPeriod } from './audit-list.js'

type Broadcast = Schemas['Broadcast']

const path = '/v1/audit/broadcasts'

const getSearchText = ({ roomId, roomName, owners, ending }: Broadcast): string =>
  toSearchText([roomId, roomName, owners.map(({ account }) => account), ending!.requestedBy ?? ending!.actor?.id, ending!.reason])

/** Counts the three cases as the verifier does. The API cannot count takeovers, which include some commands, so this counts the rows. */
const CaseCounts = ({ query }: { readonly query: PagedQuery<Broadcast> & { readonly isFetching: boolean } }) => {
  const texts = useUiStrings().takedowns
  const [countsAll, setCountsAll] = useState(false)
  useLoadEveryPage({ ...query, hasNextPage: countsAll && query.hasNextPage })
  const rows = query.data && !hasIndexLag(query.data) ? flattenPages(query.data) : []
  const rowsByCase = Map.groupBy(rows, ({ ending }) => (ending!.afterTakeover ? 'takeover' : ending!.kind))
  const count = (name: 'command' | 'other' | 'takeover'): number => rowsByCase.get(name)?.length ?? 0
  return (
    rows.length > 0 && (
      <p className="row quiet">
        {texts.cases(count('command'), count('other'), count('takeover'))} {query.hasNextPage && texts.casesOfLoaded(rows.length)}
        {query.hasNextPage && <Button label={texts.countAll} disabled={query.isFetching} onClick={() => setCountsAll(true)} />}
      </p>
    )
  )
}

/** Lists the broadcasts that someone ended in the host's place, with their owners, who ended them, and why. */
export const TakedownsPage = () => {
  const { takedowns: texts, rooms, trail, fields } = useUiStrings()
  const [{ owner, roomId }] = useFilters()
  const { period, range } = useAuditPeriod()
  const filter = { takedown: 'true', sort: '-endedAt', owner, roomId, endedFrom: range?.from, endedTo: range?.to, zone: range?.zone }
  const query = api.useInfiniteQuery('get', path, { params: { query: { ...filter, count: true, limit: 200 } as object } }, auditListOptions)
  const columns: readonly TableColumn<Broadcast>[] = [
    {
      title: trail.end,
      className: 'when two-lines',
      cell: ({ endedAt, endedWithin }) => <TimeOrRange at={endedAt} within={endedWithin} />,
    },
    { title: rooms.room, className: 'stacked', cell: (row) => <RoomLink roomId={row.roomId} name={row.roomName} life={row.life} /> },
    { title: fields.owner, className: 'account', cell: (broadcast) => <OwnersCell broadcast={broadcast} selectedOwner={owner} /> },
    { title: texts.endedBy, className: 'requester', cell: ({ ending }) => <EndedBy ending={ending!} /> },
  ]
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description}>
        <FilterBar>
          <PeriodPicker period={period} allowsAllTime />
          <TextFilter name="owner" label={fields.owner} suggest="accounts" />
          <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        </FilterBar>
        <ListSummary path={path} filter={filter} query={query} formatCount={texts.count}>
          {owner && <EvidencePageLink selection={{ roomId, account: owner, content: 'all' }} label={texts.evidence} />}
        </ListSummary>
        <CaseCounts key={JSON.stringify(filter)} query={query} />
        <CoverageLines data={query.data} />
        <PagedTable
          label={texts.title}
          columns={columns}
          query={query}
          keyOf={(row) => `${row.life} ${row.roomId}`}
          emptyText={texts.empty}
          rowHeight={76}
          getSearchText={getSearchText}
          searchHint={texts.searchHint}
          hasDownload
        />
      </Section>
    </AuditLayout>
  )
}
