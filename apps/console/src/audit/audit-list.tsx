import type { ReactNode } from 'react'
import { buildCsvUrl } from '../api/download-urls.js'
import { paginationOptions, type PagedQuery } from '../api/pagination.js'
import { useFilters, type SearchParams } from '../components/filters.js'
import { DownloadLink } from '../components/page.js'
import { isAllTime } from '../components/period-picker.js'
import { usePeriod } from '../components/period.js'
import { usePageStrings, useTimeFormat, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { getFieldLabel } from '../texts/format.js'
import { useIntegrityCheck } from './integrity-check.js'

/** Each request for these lists is recorded in the access log, so they are not refetched when the window regains the focus. */
export const auditListOptions = { ...paginationOptions, refetchOnWindowFocus: false, refetchOnReconnect: false }

/** Returns the period in the page's URL, and the API parameters that select it. An audit covers all time by default. */
export const useAuditPeriod = () => {
  const [search] = useFilters()
  const period = usePeriod(search)
  const zone = useTimeZoneName()
  return { period, range: isAllTime(search, period) ? undefined : { from: period.from, to: period.end, zone } }
}

interface ListSummaryProps {
  readonly path: string
  readonly filter: SearchParams
  readonly query: PagedQuery
  readonly formatCount: (count: number) => string
  /** Further actions. */
  readonly children?: ReactNode
}

/** Shows the number of matches on all pages, and a link that downloads them. */
export const ListSummary = ({ path, filter, query, formatCount, children }: ListSummaryProps) => {
  const { downloadCsv } = useUiStrings()
  const { total, indexLag } = (query.data?.pages[0] ?? {}) as { readonly total?: number; readonly indexLag?: number }
  if (total === undefined || indexLag !== undefined) {
    return null
  }
  return (
    <>
      <PrintedScope filter={filter} />
      <p className="row">
        <strong role="status">{formatCount(total)}</strong>
        <DownloadLink kind="plain" label={downloadCsv} href={buildCsvUrl(path, filter)} />
        {children}
      </p>
    </>
  )
}

/** On paper, this replaces the filter fields, and says which ledger the list is from. */
const PrintedScope = ({ filter }: { readonly filter: SearchParams }) => {
  const { printedScope: texts, ownerChanges, people } = usePageStrings(auditListTexts)
  const { audit } = usePageStrings(auditPageTexts)
  const { allTime, fields, trail, operations } = useUiStrings()
  const formatTime = useTimeFormat()
  const { data } = useIntegrityCheck()
  const checkpoint = data && 'last' in data ? data.last : undefined
  const { from = filter['endedFrom'], to = filter['endedTo'], kind, status, initiator } = filter
  const labels = {
    kind: operations.command,
    status: fields.status,
    roomId: fields.roomId,
    account: ownerChanges.account,
    owner: fields.owner,
    by: trail.changedBy,
    initiator: ownerChanges.initiator,
    person: people.person,
    requestedBy: operations.requestedBy,
    onBehalfOf: fields.onBehalfOf,
  }
  const values: SearchParams = {
    ...filter,
    kind: kind && getFieldLabel(operations.kinds, kind),
    initiator: initiator && getFieldLabel(ownerChanges.initiators, initiator),
    status: status && getFieldLabel(operations.statuses, status),
  }
  return (
    <div className="print-only printed-scope">
      <p>{from && to ? texts.period(formatTime(from), formatTime(to)) : allTime}</p>
      {Object.entries(labels).map(([name, label]) => values[name] && <p key={name}>{`${label}: ${values[name]}`}</p>)}
      {checkpoint && (
        <p>
          {texts.ledger(checkpoint.note.split('\n')[0]!)} · {audit.latestCheckpoint(checkpoint.size, formatTime(checkpoint.createdAt))}
        </p>
      )}
    </div>
  )
}
