import { useQueryClient } from '@tanstack/react-query'
import { ScrollText } from 'lucide-react'
import { useState } from 'react'
import { findRoomIdInPath, formatCredential } from '#room'
import { api, type Schemas } from '../api/client.js'
import { buildCsvUrl } from '../api/download-urls.js'
import { paginationOptions, type PagedQuery } from '../api/pagination.js'
import { Field, Form, type FieldReader } from '../components/form.js'
import { DownloadLink, EmptyState, Section } from '../components/page.js'
import { Badge } from '../components/inline.js'
import { PeriodPicker } from '../components/period-picker.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { RestoreGapLine } from '../coverage/coverage-lines.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { AuditLayout } from './audit-layout.js'
import { useAuditPeriod } from './audit-list.js'

type Page = Schemas['AccessPage']
type AccessEntry = Page['items'][number]

/** Pagination options for the access log. The cast is safe because the endpoint returns a string only for `format=csv`. */
const options = { ...paginationOptions, getNextPageParam: (page: Page | string) => (page as Page).nextCursor, staleTime: Infinity }

const filters = ['by', 'onBehalfOf', 'roomId'] as const

/**
 * Lists who read audit data, acted as an administrator, or was denied a write. The list loads only when the user asks for it, because
 * viewing it adds an entry to the access log.
 */
export const AccessLogPage = () => {
  const texts = usePageStrings(auditPageTexts).audit
  const { fields, downloadCsv } = useUiStrings()
  const [submitted, setSubmitted] = useState<Readonly<Record<string, string>>>()
  const { period, range } = useAuditPeriod()
  const query = submitted && range ? { ...submitted, from: range.from, to: range.to } : submitted
  const queryClient = useQueryClient()
  const show = (read: FieldReader) => {
    const next = Object.fromEntries(filters.map((name) => [name, read(name)]).filter(([, value]) => value))
    // Only the same filters are fetched again here. Other filters load when they are rendered.
    const refetchType = JSON.stringify(next) === JSON.stringify(submitted) ? 'active' : 'none'
    void queryClient.invalidateQueries({ queryKey: ['get', '/v1/audit/access-log'], refetchType })
    setSubmitted(next)
  }
  return (
    <AuditLayout>
      <Section title={texts.accessLog} description={texts.accessLogDetail}>
        <Form className="fields" onSubmit={show}>
          <PeriodPicker period={period} allowsAllTime />
          {filters.map((name) => (
            <Field key={name} label={fields[name]} name={name} />
          ))}
          <button type="submit">{texts.show}</button>
          {query && <DownloadLink label={downloadCsv} href={buildCsvUrl('/v1/audit/access-log', query)} fileName="access-log.csv" />}
        </Form>
        <p className="quiet small">{texts.accessLogLimits}</p>
        {query ? <AccessTable query={query} /> : <EmptyState icon={ScrollText} title={texts.accessLogHint} />}
      </Section>
    </AuditLayout>
  )
}

/** Lists the room in a request's path, and its query parameters. */
const listParameters = ({ route, path, filter }: Pick<AccessEntry, 'route' | 'path' | 'filter'>): readonly string[] => {
  const roomId = findRoomIdInPath(route, path)
  const query = Object.entries(filter).map((entry) => entry.join('='))
  return roomId === undefined ? query : [`roomId=${roomId}`, ...query]
}

const AccessTable = ({ query }: { readonly query: Readonly<Record<string, string>> }) => {
  const texts = usePageStrings(auditPageTexts).audit
  const { history, actor } = useUiStrings()
  const entries = api.useInfiniteQuery('get', '/v1/audit/access-log', { params: { query } }, options) as unknown as PagedQuery<AccessEntry>
  // A statement about coverage has two entries: the request, and then the statement with its period and reason.
  const describeCall = ({ call, filter, status }: Pick<AccessEntry, 'call' | 'filter' | 'status'>) =>
    ('from' in filter && status === null && texts.statements[call]) || texts.calls[call]
  const columns: readonly TableColumn<AccessEntry>[] = [
    { title: history.time, className: 'when', cell: ({ at }) => <Time at={at} /> },
    {
      title: history.actor,
      className: 'when inline',
      cell: ({ by }) => <span title={formatCredential(by)}>{actor.requester(by)}</span>,
    },
    {
      title: texts.request,
      className: 'text',
      cell: ({ call, route, path, filter, status }) => (
        <>
          {describeCall({ call, filter, status })}{' '}
          {status !== null && status >= 400 && <Badge tone="warn">{status === 403 ? texts.denied : texts.failed(status)}</Badge>}
          <code className={texts.calls[call] ? 'line quiet' : 'line'}>{[call, ...listParameters({ route, path, filter })].join(' ')}</code>
        </>
      ),
    },
  ]
  return (
    <>
      <RestoreGapLine data={entries.data} />
      <PagedTable
        label={texts.accessLog}
        columns={columns}
        query={entries}
        keyOf={({ eventId }) => eventId}
        emptyText={query['by'] ? `${texts.noAccesses} ${texts.checkOnBehalfOf}` : texts.noAccesses}
        hasDownload
        getSearchText={(entry) => toSearchText([entry, describeCall(entry)])}
      />
    </>
  )
}
