import { Eraser } from 'lucide-react'
import { api, type Schemas } from '../api/client.js'
import { paginationOptions } from '../api/pagination.js'
import { AuditLayout } from '../audit/audit-layout.js'
import { useFilters } from '../components/filters.js'
import { Dialog } from '../components/form.js'
import { Badge, Erased, Id } from '../components/inline.js'
import { Button, Section } from '../components/page.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { privacyTexts } from '../texts/privacy.js'
import { ErasureProgress, ErasureReceipt } from './erasure-receipt.js'

/** Lists the erasures, newest first. `?erasureId=` opens the receipt of one of them. */
export const ErasuresPage = () => {
  const { erasures: texts } = usePageStrings(privacyTexts)
  const { operations, fields, actor } = useUiStrings()
  const [{ erasureId: selectedId }, setFilters] = useFilters()
  const query = api.useInfiniteQuery(
    'get',
    '/v1/erasures',
    {},
    {
      ...paginationOptions,
      refetchInterval: ({ state }) => (state.data?.pages[0]?.items.some(({ status }) => status === 'running') ? 2_000 : false),
    },
  )
  const columns: readonly TableColumn<Schemas['ErasuresItem']>[] = [
    {
      title: fields.reason,
      cell: ({ reason, erasureId }) => (
        <>
          <strong>{reason ?? <Erased />}</strong>
          <span className="line quiet">
            <Id value={erasureId} />
          </span>
        </>
      ),
    },
    {
      title: fields.status,
      className: 'narrow corner',
      cell: ({ status, progress, events }) =>
        status === 'done' ? (
          <Badge tone={events === 0 ? 'warn' : 'good'}>{texts.statuses[events === 0 ? 'unmatched' : 'done']}</Badge>
        ) : (
          <ErasureProgress progress={progress} />
        ),
    },
    { title: texts.extent, className: 'status', cell: ({ events, rooms }) => texts.counts(events, rooms) },
    {
      title: operations.requested,
      className: 'when',
      cell: ({ requestedAt, requestedBy }) => (
        <>
          <Time at={requestedAt} />
          <span className="line quiet">{actor.requester(requestedBy)}</span>
        </>
      ),
    },
    {
      title: texts.receipt,
      className: 'narrow text self-evident',
      cell: ({ erasureId }) => <Button label={texts.viewReceipt} onClick={() => setFilters({ erasureId })} />,
    },
  ]
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description}>
        <PagedTable
          label={texts.title}
          columns={columns}
          query={query}
          keyOf={({ erasureId }) => erasureId}
          pageSize={20}
          emptyText={texts.empty}
          emptyIcon={Eraser}
        />
      </Section>
      {selectedId && (
        <Dialog title={texts.receipt} onClose={() => setFilters({})}>
          <ErasureReceipt erasureId={selectedId} />
        </Dialog>
      )}
    </AuditLayout>
  )
}
