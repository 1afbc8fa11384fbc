import { api, type Schemas } from '../api/client.js'
import { OperationParameters } from '../commands/operation-parameters.js'
import { VendorError } from '../commands/vendor-error.js'
import { FilterBar, TextFilter, useFilters } from '../components/filters.js'
import { Erased, RoomLink } from '../components/inline.js'
import { Section } from '../components/page.js'
import { PeriodPicker } from '../components/period-picker.js'
import { PagedTable, type TableColumn } from '../components/table.js'
import { toSearchText } from '../components/table-search.js'
import { CauseLine, OperationStatus, RequesterAndReason } from '../operations/operation-cells.js'
import { KindFilter, StatusFilter } from '../operations/operation-filters.js'
import { RestoreGapLine } from '../coverage/coverage-lines.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { auditListTexts } from '../texts/audit-lists.js'
import { AuditLayout } from './audit-layout.js'
import { auditListOptions, ListSummary, useAuditPeriod } from './audit-list.js'
import { Owner } from './owner.js'

type Operation = Schemas['Operation']

const path = '/v1/audit/operations'

/** Lists the commands of all rooms, with each room's title and owner at that time, who asked and why, and the result. */
export const CommandsPage = () => {
  const { auditCommands: texts } = usePageStrings(auditListTexts)
  const { operations, rooms, fields } = useUiStrings()
  const [{ kind, status, roomId, requestedBy, onBehalfOf }] = useFilters()
  const { period, range } = useAuditPeriod()
  const filter = { ...range, kind, status, roomId, requestedBy, onBehalfOf }
  const params = { query: { ...filter, include: 'room', count: true, limit: 200 } } as const
  const query = api.useInfiniteQuery('get', path, { params }, auditListOptions)
  const columns: readonly TableColumn<Operation>[] = [
    { title: operations.requested, className: 'when two-lines', cell: ({ requestedAt }) => <Time at={requestedAt} /> },
    {
      title: rooms.room,
      className: 'stacked',
      cell: ({ roomId, roomName, isRoomNameErased, operationId }) => (
        <>
          <RoomLink roomId={roomId} name={roomName ?? null} broadcastOf={{ operationId }} />
          {isRoomNameErased && (
            <span className="line">
              {fields.roomName}: <Erased />
            </span>
          )}
        </>
      ),
    },
    { title: texts.owner, className: 'owner', cell: (operation) => <OwnerAtThatTime operation={operation} /> },
    {
      title: operations.command,
      cell: (operation) => (
        <>
          <strong>{operations.kinds[operation.kind]}</strong>
          <OperationParameters operation={operation} />
        </>
      ),
    },
    { title: operations.requestedBy, className: 'requester', cell: (operation) => <RequesterAndReason operation={operation} /> },
    { title: texts.result, className: 'narrow', cell: (operation) => <Result operation={operation} /> },
  ]
  // Operation IDs and times are left out, because a ticket number would match them by chance.
  const getSearchText = (operation: Operation): string =>
    toSearchText([
      [operation.roomId, operation.roomName, operation.owner],
      [operations.kinds[operation.kind], operation.parameters, operation.requestedBy, operation.reason],
      [operations.statuses[operation.status], operation.vendor?.errorCode || undefined],
    ])
  return (
    <AuditLayout>
      <Section title={texts.title} description={texts.description}>
        <FilterBar>
          <PeriodPicker period={period} allowsAllTime />
          <KindFilter />
          <StatusFilter />
          <TextFilter name="roomId" label={fields.roomId} suggest="rooms" />
          <TextFilter name="requestedBy" label={operations.requestedBy} suggest="accounts" />
          <TextFilter name="onBehalfOf" label={fields.onBehalfOf} suggest="accounts" />
        </FilterBar>
        <ListSummary path={path} filter={filter} query={query} formatCount={texts.count} />
        <RestoreGapLine data={query.data} />
        <PagedTable
          label={texts.title}
          columns={columns}
          query={query}
          keyOf={({ operationId }) => operationId}
          emptyText={requestedBy || onBehalfOf ? `${texts.empty} ${texts.personHint}` : texts.empty}
          rowHeight={76}
          getSearchText={getSearchText}
          searchHint={texts.searchHint}
          hasDownload
        />
      </Section>
    </AuditLayout>
  )
}

/** Before its creation, a room has no owner, which is not the same as an unknown one. */
const OwnerAtThatTime = ({ operation: { kind, status, owner = null } }: { readonly operation: Operation }) =>
  kind === 'create-room' && status !== 'rejected' ? <span className="quiet none">–</span> : <Owner account={owner} />

const Result = ({ operation }: { readonly operation: Operation }) => (
  <>
    <OperationStatus operation={operation} />
    {operation.vendor?.errorCode ? (
      <span className="line quiet">
        <VendorError vendor={operation.vendor} />
      </span>
    ) : null}
    <CauseLine operation={operation} />
  </>
)
