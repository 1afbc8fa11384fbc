import { ListChecks, type LucideIcon } from 'lucide-react'
import { OperationParameters } from '../commands/operation-parameters.js'
import { openStatuses, useOperation } from '../commands/progress.js'
import { RetryButton, useRetryDialog } from '../commands/retry.js'
import { VendorError } from '../commands/vendor-error.js'
import { api, type Schemas } from '../api/client.js'
import { buildCsvUrl } from '../api/download-urls.js'
import { flattenPages, paginationOptions, useLoadMore } from '../api/pagination.js'
import { SelectFilter, FilterBar, TextFilter, useFilters, type SearchParams } from '../components/filters.js'
import { DownloadLink, QueryResult, Page, Section } from '../components/page.js'
import { RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { RestoreGapLine } from '../coverage/coverage-lines.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { CauseLine, OperationStatus, RequesterAndReason } from './operation-cells.js'
import { KindFilter, StatusFilter } from './operation-filters.js'

const pollingOptions = { ...paginationOptions, refetchInterval: 10_000 }

/** Lists the operations of all users, with pending operations at the top. */
export const OperationsPage = () => {
  const { layout, operations: texts, fields, downloadCsv } = useUiStrings()
  const [{ operationId, ...search }] = useFilters()
  const query = { ...search, limit: 100 } as object
  const operations = api.useInfiniteQuery('get', '/v1/operations', { params: { query } }, pollingOptions)
  const loadMore = useLoadMore(operations)
  const noMatch = search['requestedBy'] ? texts.noMatchForKey(search['requestedBy']) : texts.noMatch
  return (
    <Page title={layout.operations} description={texts.description}>
      {operationId && <SingleOperation operationId={operationId} />}
      <FilterBar>
        <StatusFilter />
        <KindFilter />
        <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
        <TextFilter name="requestedBy" label={texts.requestedBy} />
        <TextFilter name="onBehalfOf" label={fields.onBehalfOf} />
        <TextFilter name="since" label={texts.requestedSince} type="time" />
        {search['retried'] && <SelectFilter name="retried" label={texts.throttledAttempts} options={texts.retriedOptions} />}
      </FilterBar>
      {search['requestedBy'] && !search['onBehalfOf'] && (
        <PersonOperations
          filter={{ ...search, requestedBy: undefined, onBehalfOf: search['requestedBy'] }}
          title={texts.onBehalfOf(search['requestedBy'])}
        />
      )}
      {!search['status'] && <PendingOperations filter={search} />}
      <Section title={texts.all} actions={<DownloadLink kind="plain" label={downloadCsv} href={buildCsvUrl('/v1/operations', search)} />}>
        <RestoreGapLine data={operations.data} />
        <QueryResult query={operations}>
          {(data) => (
            <OperationsTable
              operations={flattenPages(data)}
              withRoom
              emptyText={Object.keys(search).length > 0 ? noMatch : texts.emptyForRoom}
              emptyIcon={ListChecks}
              onEnd={loadMore}
              hasMore={operations.hasNextPage}
              hasDownload
            />
          )}
        </QueryResult>
      </Section>
    </Page>
  )
}

const SingleOperation = ({ operationId }: { readonly operationId: string }) => {
  const texts = useUiStrings().operations
  return (
    <QueryResult query={useOperation(operationId)}>
      {(operation) => (
        <Section title={texts.selected} description={<code>{operationId}</code>} isCard>
          <OperationsTable operations={[operation]} withRoom />
        </Section>
      )}
    </QueryResult>
  )
}

/** Lists the pending operations that match the page's filters. Renders nothing if there are none. */
const PendingOperations = ({ filter }: { readonly filter: SearchParams }) => {
  const texts = useUiStrings().operations
  const query = { ...filter, status: openStatuses, limit: 100 } as const
  const { data } = api.useQuery('get', '/v1/operations', { params: { query } }, { refetchInterval: 3_000 })
  if (!data?.items.length) {
    return null
  }
  return (
    <Section title={texts.pending} description={texts.pendingDetail} isCard>
      <OperationsTable operations={data.items.toReversed()} withRoom pageSize={5} hasMore={data.nextCursor !== null} />
    </Section>
  )
}

/** Lists the operations of one requester, or of one person on whose behalf they were sent. Renders nothing if there are none. */
export const PersonOperations = ({ title, filter }: { readonly title: string; readonly filter: SearchParams }) => {
  const query = api.useInfiniteQuery('get', '/v1/operations', { params: { query: filter as object } }, pollingOptions)
  const loadMore = useLoadMore(query)
  if (!query.error && !query.data?.pages[0]?.items.length) {
    return null
  }
  return (
    <Section title={title}>
      <QueryResult query={query}>
        {(data) => <OperationsTable operations={flattenPages(data)} withRoom pageSize={10} onEnd={loadMore} hasMore={query.hasNextPage} />}
      </QueryResult>
    </Section>
  )
}

type Operation = Schemas['Operation']

interface OperationsTableProps {
  readonly operations: readonly Operation[]
  /** Whether to show the room column, which a room's own page omits. */
  readonly withRoom?: boolean
  readonly emptyText?: string
  readonly emptyIcon?: LucideIcon
  readonly hasMore?: boolean
  readonly hasDownload?: boolean
  readonly pageSize?: number
  readonly onEnd?: () => void
}

/** A table of operations, showing each one's parameters, requester, reason, status, and vendor response. */
export const OperationsTable = ({ operations, withRoom, ...table }: OperationsTableProps) => {
  const { operations: texts, rooms, layout, fields } = useUiStrings()
  const { retryDialog, openRetry } = useRetryDialog()
  const roomColumn: TableColumn<Operation> = {
    title: rooms.room,
    className: 'self-evident',
    cell: ({ roomId, operationId }) => <RoomLink roomId={roomId} broadcastOf={{ operationId }} />,
  }
  const columns: readonly TableColumn<Operation>[] = [
    {
      title: texts.operation,
      className: 'command',
      cell: (operation) => (
        <>
          <strong>{texts.kinds[operation.kind]}</strong>
          <OperationParameters operation={operation} />
        </>
      ),
    },
    ...(withRoom ? [roomColumn] : []),
    { title: fields.status, className: 'narrow corner', cell: (operation) => <OperationStatus operation={operation} /> },
    {
      title: texts.requestedBy,
      className: 'text inline',
      cell: (operation) => <RequesterAndReason operation={operation} />,
    },
    {
      title: texts.requested,
      className: withRoom ? 'recent self-evident' : 'when self-evident',
      cell: ({ requestedAt }) => <Time at={requestedAt} isRelative={withRoom} />,
    },
    {
      title: texts.vendorResponse,
      className: 'text response',
      cell: (operation) => (
        <>
          <VendorResponse operation={operation} />
          <CauseLine operation={operation} />
          <RetryButton operation={operation} onOpen={openRetry} />
        </>
      ),
    },
  ]
  const getSearchText = (operation: Operation) => toSearchText([operation, texts.kinds[operation.kind], texts.statuses[operation.status]])
  return (
    <>
      <Table
        {...table}
        label={layout.operations}
        columns={columns}
        rows={operations}
        keyOf={({ operationId }) => operationId}
        getSearchText={getSearchText}
      />
      {retryDialog}
    </>
  )
}

/** Shows the vendor's response. The request ID is mainly useful for errors, so it is collapsed if the call succeeded. */
const VendorResponse = ({ operation: { vendor } }: { readonly operation: Operation }) => {
  if (!vendor?.requestId && !vendor?.errorInfo) {
    return <span className="quiet none">–</span>
  }
  if (vendor.errorCode !== 0) {
    return (
      <>
        <VendorError vendor={vendor} />
        <span className="line quiet cut" title={vendor.requestId}>
          {vendor.requestId}
        </span>
      </>
    )
  }
  return (
    <details className="secondary">
      <summary>OK</summary>
      <code>{vendor.requestId}</code>
    </details>
  )
}
