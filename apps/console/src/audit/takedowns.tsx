import { Link } from '@tanstack/react-router'
import { api, type Schemas } from '../api/client.js'
import { OwnersCell } from '../broadcasts/broadcasts-table.js'
import { EndedBy } from '../broadcasts/ended-by.js'
import { FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { RoomLink } from '../components/inline.js'
import { Section } from '../components/page.js'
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
  toSearchText([roomId, roomName, owners.map(({ account }) => account), ending!.requestedBy ?? ending!.actor.id, ending!.reason])

/** Lists the broadcasts that a command or another account has ended, with their owners, who ended them, and why. */
export const TakedownsPage = () => {
  const { takedowns: texts, rooms, trail, fields } = useUiStrings()
  const [search] = useFilters()
  const { owner, roomId, ...periodSearch } = search
  const { period, range } = useAuditPeriod()
  const filter = { ending: 'command,other', owner, roomId, endedFrom: range?.from, endedTo: range?.to, zone: range?.zone }
  const query = api.useInfiniteQuery('get', path, { params: { query: { ...filter, count: true, limit: 200 } as object } }, auditListOptions)
  const columns: readonly TableColumn<Broadcast>[] = [
    {
      title: trail.end,
      className: 'when two-lines',
      cell: ({ endedAt, endedWithin }) => <TimeOrRange at={endedAt} within={endedWithin} />,
    },
    { title: rooms.room, className: 'stacked', cell: (row) => <RoomLink roomId={row.roomId} name={row.roomName} life={row.life} /> },
    { title: fields.owner, className: 'account', cell: (broadcast) => <OwnersCell broadcast={broadcast} /> },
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
          {owner && (
            <Link className="button" to="/audit/evidence" search={{ ...periodSearch, roomId, account: owner }}>
              {texts.evidence}
            </Link>
          )}
        </ListSummary>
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
