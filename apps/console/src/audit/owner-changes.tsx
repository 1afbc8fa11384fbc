import { api, type Schemas } from '../api/client.js'
import { FilterBar, SelectFilter, TextFilter, useFilters } from '../components/filters.js'
import { EventLink, RoomLink } from '../components/inline.js'
import { Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { CoverageLines } from '../coverage/coverage-lines.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { ChangedBy, ImportedBadge, TimeOrRange } from '../components/provenance.js'
import { AuditLayout } from './audit-layout.js'
import { auditListOptions, ListSummary, useAuditPeriod } from './audit-list.js'
import { EvidencePageLink } from '../components/evidence-link.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { Owner } from './owner.js'

type OwnerChange = Schemas['OwnerChangesItem']

const path = '/v1/audit/owner-changes'

/** Event IDs and times are left out, because a ticket number would match them by chance. */
const getSearchText = ({ roomId, roomName, from, lastKnownOwner, to, actor, requestedBy, reason }: OwnerChange): string =>
  toSearchText([roomId, roomName, from, lastKnownOwner, to, actor.id, requestedBy, reason])

/** Lists the owner changes of all rooms, with who made each change and why. */
export const OwnerChangesPage = () => {
  const { ownerChanges: texts } = usePageStrings(auditListTexts)
  const { trail, rooms, history, fields } = useUiStrings()
  const [{ roomId, account, by, initiator }] = useFilters()
  const { period, range } = useAuditPeriod()
  const selection = { roomId, account, by, initiator }
  const filter = { ...range, ...selection }
  const query = api.useInfiniteQuery('get', path, { params: { query: { ...filter, count: true, limit: 200 } as object } }, auditListOptions)
  const columns: readonly TableColumn<OwnerChange>[] = [
    { title: history.time, className: 'when', cell: ({ since, sinceWithin }) => <TimeOrRange at={since} within={sinceWithin} /> },
    {
      title: rooms.room,
      className: 'stacked',
      cell: ({ roomId, roomName, life }) => <RoomLink roomId={roomId} name={roomName} life={life} />,
    },
    {
      title: texts.previousOwner,
      cell: ({ from, lastKnownOwner }) => (
        <>
          <Owner account={from ?? lastKnownOwner ?? null} />
          {lastKnownOwner !== undefined && <span className="line unsure">{texts.lastKnown}</span>}
        </>
      ),
    },
    { title: fields.newOwner, cell: ({ to }) => <Owner account={to} /> },
    {
      title: trail.changedBy,
      cell: (change) => (
        <>
          <ChangedBy change={change} />
          {change.initiator !== 'unknown' && (
            <span className={change.initiator === 'other' ? 'line unsure' : 'line quiet'}>{texts.initiators[change.initiator]}</span>
          )}
        </>
      ),
    },
    { title: trail.evidence, className: 'recent', cell: (change) => <Source change={change} /> },
  ]
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description}>
        <FilterBar>
          <PeriodPicker period={period} allowsAllTime />
          <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
          <TextFilter name="account" label={texts.account} suggest="accounts" />
          <TextFilter name="by" label={trail.changedBy} suggest="accounts" />
          <SelectFilter name="initiator" label={texts.initiator} options={texts.initiators} />
        </FilterBar>
        <ListSummary path={path} filter={filter} query={query} formatCount={texts.count}>
          <EvidencePageLink selection={{ ...selection, content: 'owner-changes' }} />
        </ListSummary>
        <CoverageLines data={query.data} mentionsResolved />
        <PagedTable
          label={texts.title}
          columns={columns}
          query={query}
          keyOf={({ eventId, link }) => `${eventId} ${link}`}
          emptyText={texts.empty}
          rowHeight={56}
          getSearchText={getSearchText}
          searchHint={texts.searchHint}
          hasDownload
        />
      </Section>
    </AuditLayout>
  )
}

const Source = ({ change: { eventId, link, source, imported, possible } }: { readonly change: OwnerChange }) => {
  const { trail, sources } = useUiStrings()
  const origin = imported ? <ImportedBadge /> : sources[source]
  return (
    <>
      <EventLink eventId={eventId}>{origin}</EventLink>
      {link === 'inferred' && <span className="line unsure">{trail.inferred}</span>}
      {possible && <span className="line unsure">{trail.possible}</span>}
    </>
  )
}
