import { Link } from '@tanstack/react-router'
import { UserSearch } from 'lucide-react'
import { api, type Schemas } from '../api/client.js'
import { DoubtLine } from '../commands/doubt-line.js'
import { toneByStatus } from '../commands/progress.js'
import { FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Badge, EventLink, Reason, RoomLink } from '../components/inline.js'
import { EmptyState, Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { RestoreGapLine } from '../coverage/coverage-lines.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { ImportedBadge } from '../components/provenance.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { AuditLayout } from './audit-layout.js'
import { auditListOptions, ListSummary, useAuditPeriod } from './audit-list.js'

const path = '/v1/audit/activity'

/** Lists what one staff member, moderator, host, or credential did. */
export const PeoplePage = () => {
  const texts = usePageStrings(auditListTexts).people
  const [{ person }] = useFilters()
  const { period } = useAuditPeriod()
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description}>
        <FilterBar>
          <TextFilter name="person" label={texts.person} suggest="accounts" />
          <PeriodPicker period={period} allowsAllTime />
        </FilterBar>
        {person ? <Activity person={person} /> : <EmptyState icon={UserSearch} title={texts.prompt} />}
      </Section>
    </AuditLayout>
  )
}

const Activity = ({ person }: { readonly person: string }) => {
  const { people: texts } = usePageStrings(auditListTexts)
  const { audit } = usePageStrings(auditPageTexts)
  const { history, rooms, fields, eventTypes, operations, actor, event } = useUiStrings()
  const filter = { ...useAuditPeriod().range, person }
  const query = api.useInfiniteQuery('get', path, { params: { query: { ...filter, count: true, limit: 200 } } }, auditListOptions)
  const getTitle = ({ type, webhook }: Schemas['ActivityItem']): string => {
    if (webhook !== undefined) {
      return event.webhookWrite(webhook)
    }
    return type === 'AuditAccessed' ? event.deniedWrite : eventTypes[type]
  }
  const columns: readonly TableColumn<Schemas['ActivityItem']>[] = [
    { title: history.time, className: 'when', cell: ({ at }) => <Time at={at} /> },
    {
      title: history.event,
      className: 'text',
      cell: (item) => (
        <>
          <EventLink eventId={item.eventId}>{getTitle(item)}</EventLink> {item.imported && <ImportedBadge />}
          {item.call && <code className="line">{item.call}</code>}
          {item.newOwner !== undefined && <span className="line">{texts.newOwner(item.newOwner)}</span>}
          <Reason reason={item.reason} reasonErased={item.reasonErased} />
        </>
      ),
    },
    {
      title: rooms.room,
      cell: ({ roomId, eventId, at }) => roomId && <RoomLink roomId={roomId} broadcastOf={{ occurredAt: at, eventId }} />,
    },
    {
      title: texts.role,
      cell: ({ role, requestedBy }) => (
        <>
          {texts.roles[role]}
          {requestedBy && <span className="line quiet">{actor.requestedBy(requestedBy)}</span>}
        </>
      ),
    },
    {
      title: fields.status,
      className: 'narrow corner',
      cell: ({ type, status, doubtful, call, webhook }) => (
        <>
          {status && (
            <Badge tone={toneByStatus[status]}>{call && webhook === undefined ? audit.denied : operations.statuses[status]}</Badge>
          )}
          <DoubtLine doubtful={doubtful} isDestroy={type === 'RoomDestructionRequested'} isRejected={status === 'rejected'} />
        </>
      ),
    },
  ]
  const getSearchText = (item: Schemas['ActivityItem']): string =>
    toSearchText([getTitle(item), item.roomId, item.newOwner, item.requestedBy, item.call, item.reason])
  return (
    <>
      <ListSummary path={path} filter={filter} query={query} formatCount={texts.count} />
      <RestoreGapLine data={query.data} />
      <p className="quiet small">
        {texts.accessLogHint} <Link to="/audit/access-log">{texts.viewRequests}</Link>
      </p>
      <PagedTable
        label={texts.activity}
        columns={columns}
        query={query}
        keyOf={({ eventId }) => eventId}
        emptyText={texts.empty}
        getSearchText={getSearchText}
        searchHint={texts.searchHint}
        hasDownload
      />
    </>
  )
}
