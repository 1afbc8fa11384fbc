import { Parameters, toneOf, TryAgain } from '../act/progress.js'
import { api, type Schemas } from '../api/client.js'
import { itemsOf, paged, useReadOn } from '../api/pages.js'
import { ChoiceFilter, Filters, TextFilter, useFilters } from '../parts/filters.js'
import { Loaded, Page, Section } from '../parts/page.js'
import { Badge, RoomLink } from '../parts/small.js'
import { Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'

/** What was asked for, by anybody. What has no end yet stands on top. */
export const Operations = () => {
  const { frame, operations: texts, fields } = useTexts()
  const [{ operationId, ...search }] = useFilters()
  const query = { ...search, limit: 100 } as object
  const all = api.useInfiniteQuery('get', '/v1/operations', { params: { query } }, { ...paged, refetchInterval: 10_000 })
  const readOn = useReadOn(all)
  return (
    <Page title={frame.operations}>
      {operationId && <Single operationId={operationId} />}
      <Filters>
        <ChoiceFilter name="status" label={fields.status} options={texts.statuses} />
        <TextFilter name="roomId" label={fields.roomId} of="rooms" />
        <TextFilter name="requestedBy" label={texts.requestedBy} />
        <TextFilter name="since" label={texts.since} type="moment" />
      </Filters>
      {!search['status'] && <Open />}
      <Section title={texts.all}>
        <Loaded query={all}>{(data) => <OperationsTable operations={itemsOf(data)} withRoom none={texts.none} onEnd={readOn} />}</Loaded>
      </Section>
    </Page>
  )
}

const Single = ({ operationId }: { readonly operationId: string }) => (
  <Loaded query={api.useQuery('get', '/v1/operations/{operationId}', { params: { path: { operationId } } })}>
    {(operation) => (
      <Section title={operationId}>
        <OperationsTable operations={[operation]} withRoom />
      </Section>
    )}
  </Loaded>
)

/** Nothing is shown while nothing waits. */
const Open = () => {
  const texts = useTexts().operations
  const query = { status: 'requested,accepted,unresolved', limit: 100 } as const
  const { data } = api.useQuery('get', '/v1/operations', { params: { query } }, { refetchInterval: 3_000 })
  if (!data?.items.length) {
    return null
  }
  return (
    <Section title={texts.open}>
      <p className="quiet">{texts.openDetail}</p>
      <OperationsTable operations={data.items.toReversed()} withRoom />
    </Section>
  )
}

/** What was asked for here about one room, and what came of it. */
export const RoomOperations = ({ roomId }: { readonly roomId: string }) => {
  const { frame, operations: texts } = useTexts()
  const query = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/operations', { params: { path: { roomId } } }, paged)
  const readOn = useReadOn(query)
  return (
    <Section title={frame.operations}>
      <Loaded query={query}>{(data) => <OperationsTable operations={itemsOf(data)} none={texts.noneOfRoom} onEnd={readOn} />}</Loaded>
    </Section>
  )
}

type Operation = Schemas['Operation']

interface OperationsTableProps {
  readonly operations: readonly Operation[]
  /** On the screen of one room its id is left out. */
  readonly withRoom?: boolean
  readonly none?: string
  readonly onEnd?: () => void
}

/** Commands: what was asked for, by whom and why, how far it got, and the vendor's answer. */
const OperationsTable = ({ operations, withRoom, ...table }: OperationsTableProps) => {
  const { operations: texts, rooms, frame, who, fields } = useTexts()
  const columns: readonly Column<Operation>[] = [
    {
      title: texts.operation,
      cell: (operation) => (
        <>
          <strong>{texts.kinds[operation.kind]}</strong>
          <Parameters operation={operation} />
        </>
      ),
    },
    ...(withRoom ? [{ title: rooms.room, cell: ({ roomId }: Operation) => <RoomLink roomId={roomId} /> }] : []),
    {
      title: fields.status,
      cell: (operation) => (
        <>
          <Outcome operation={operation} />
          <TryAgain operation={operation} />
        </>
      ),
    },
    {
      title: texts.asked,
      cell: ({ requestedBy, reason, requestedAt }) => (
        <>
          <Time at={requestedAt} isAgo />
          <span className="line">{who.askedBy(requestedBy.id, requestedBy.onBehalfOf)}</span>
          {reason && <q className="line">{reason}</q>}
        </>
      ),
    },
    {
      title: texts.answer,
      cell: ({ vendor }) => {
        if (!vendor?.requestId && !vendor?.errorInfo) {
          return <span className="quiet">–</span>
        }
        return (
          <>
            {vendor.errorCode === 0 ? 'OK' : `${vendor.errorCode ?? ''} ${vendor.errorInfo ?? ''}`}
            <span className="line quiet cut" title={vendor.requestId}>
              {vendor.requestId}
            </span>
          </>
        )
      },
    },
  ]
  return <Table {...table} label={frame.operations} columns={columns} rows={operations} keyOf={({ operationId }) => operationId} />
}

const Outcome = ({ operation: { status, cause, confirmation } }: { readonly operation: Operation }) => {
  const { operations: texts, sources } = useTexts()
  return (
    <>
      <Badge tone={toneOf[status]}>{texts.statuses[status]}</Badge>
      {confirmation && (
        <span className="line quiet">
          {sources[confirmation.source]}, <Time at={confirmation.occurredAt} isAgo />
        </span>
      )}
      {confirmation?.unverified && <span className="line quiet">{texts.unverified(confirmation.unverified)}</span>}
      {cause && <span className="line quiet">{texts.causes[cause] ?? cause}</span>}
    </>
  )
}
