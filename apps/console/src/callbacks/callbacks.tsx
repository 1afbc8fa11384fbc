import { useQueryClient } from '@tanstack/react-query'
import { api, type Schemas } from '../api/client.js'
import { paginationOptions } from '../api/pagination.js'
import { Button, CopyButton, ErrorNotice, JsonBlock, QueryResult, Notice, Page, Section } from '../components/page.js'
import { Badge, RoomLink } from '../components/inline.js'
import { PagedTable, Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { CallbackActivity, callbackResultLabel } from './last-hour.js'

type Report = Schemas['CallbackReport']

/** Shows whether the vendor's callbacks are arriving and how they were processed. */
export const CallbacksPage = () => {
  const texts = useUiStrings()
  const report = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 2_000 })
  const { unreportedChanges: missing, recent = [] } = report.data ?? {}
  return (
    <Page title={texts.layout.callbacks}>
      <QueryResult query={report}>
        {(data) => (
          <>
            {missing?.callbacksMissing && <MissingCallbacksNotice key={missing.lastFoundAt} changes={missing} />}
            {recent.length > 0 ? (
              <CallbackActivity report={data} fetchedAt={report.dataUpdatedAt} />
            ) : (
              <Notice title={texts.callbacks.waiting}>
                {texts.callbacks.waitingDetail}
                <CallbackUrl address={data.address} />
              </Notice>
            )}
            <RejectedCallbacks refusals={data.refusals} />
          </>
        )}
      </QueryResult>
      <Quarantine />
      {report.data && recent.length > 0 && (
        <>
          <VendorSetup report={report.data} />
          <RecentCallbacks arrivals={recent} />
        </>
      )}
    </Page>
  )
}

/** Warns that rooms changed without the vendor sending a callback, and links to the affected rooms. */
const MissingCallbacksNotice = ({ changes: { lastHour, lastFoundAt } }: { readonly changes: Report['unreportedChanges'] }) => {
  const { callbacks, health, layout } = useUiStrings()
  const { data } = api.useQuery('get', '/v1/callbacks/missing', {}, { staleTime: Infinity })
  return (
    <Notice role="alert" title={layout.healthStates.callbacksMissing}>
      {health.unreported(lastHour)} {callbacks.missingDetail} <Time at={lastFoundAt} />
      <span className="line row">
        {[...new Set(data?.items.map(({ roomId }) => roomId))].map((roomId) => (
          <RoomLink key={roomId} roomId={roomId} />
        ))}
      </span>
    </Notice>
  )
}

const CallbackUrl = ({ address }: Pick<Report, 'address'>) => (
  <span className="row">
    <code>{address}</code>
    <CopyButton text={address} />
  </span>
)

/** Lists the most recent callbacks and the delay of each. */
const RecentCallbacks = ({ arrivals }: { readonly arrivals: Report['recent'] }) => {
  const { callbacks: texts, history, sources } = useUiStrings()
  const columns: readonly TableColumn<Report['recent'][number]>[] = [
    { title: history.time, className: 'when', cell: ({ at }) => <Time at={at} /> },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.result, cell: ({ result }) => callbackResultLabel(texts.resultNames, result) },
    { title: texts.delay, className: 'number', cell: ({ delayMs }) => (delayMs === null ? '–' : texts.seconds(delayMs / 1000)) },
    { title: texts.sender, cell: ({ sender }) => sender },
  ]
  return (
    <Section title={texts.recent(arrivals.length)}>
      {/* The key is the position, because several callbacks can arrive within the same millisecond. */}
      <Table
        label={texts.lastReceived}
        columns={columns}
        rows={arrivals}
        keyOf={(arrival) => `${arrivals.length - arrivals.indexOf(arrival)}`}
      />
    </Section>
  )
}

/** Shows the callback URL to configure at the vendor, and the callback types that have never arrived. */
const VendorSetup = ({ report: { address, neverReceived } }: { readonly report: Report }) => {
  const texts = useUiStrings().callbacks
  return (
    <Section title={texts.callbackUrl}>
      <CallbackUrl address={address} />
      {neverReceived.length > 0 && (
        <>
          <h3>{texts.neverReceived}</h3>
          <p className="quiet">{texts.neverReceivedDetail}</p>
          <p className="row">
            {neverReceived.map((command) => (
              <Badge key={command}>{command}</Badge>
            ))}
          </p>
        </>
      )}
    </Section>
  )
}

const RejectedCallbacks = ({ refusals }: Pick<Report, 'refusals'>) => {
  const { callbacks: texts, fields, history, sources } = useUiStrings()
  const columns: readonly TableColumn<Report['refusals'][number]>[] = [
    { title: history.time, cell: ({ at }) => <Time at={at} /> },
    { title: fields.reason, cell: ({ reason }) => reason },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.sender, cell: ({ sender }) => sender },
  ]
  return (
    <Section title={texts.rejections}>
      <Table label={texts.rejections} columns={columns} rows={refusals} keyOf={JSON.stringify} emptyText={texts.noRejections} />
    </Section>
  )
}

/** Lists the callbacks that could not be parsed, each with the reason, the body, and a replay button. */
const Quarantine = () => {
  const { callbacks: texts, history, sources } = useUiStrings()
  const query = api.useInfiniteQuery('get', '/v1/quarantine', {}, paginationOptions)
  const columns: readonly TableColumn<Schemas['QuarantinedCallback']>[] = [
    { title: history.time, cell: ({ recordedAt }) => <Time at={recordedAt} /> },
    {
      title: texts.quarantineReason,
      cell: ({ why, callback }) => (
        <>
          {why}
          <details>
            <summary>{texts.body}</summary>
            <JsonBlock value={callback.body} />
          </details>
        </>
      ),
    },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.sender, cell: ({ callback }) => callback.receivedFrom },
    { title: texts.replay, cell: ({ eventId }) => <ReplayButton eventId={eventId} /> },
  ]
  return (
    <Section title={texts.quarantine}>
      <p className="quiet">{texts.quarantineDetail}</p>
      <PagedTable
        label={texts.quarantine}
        columns={columns}
        query={query}
        keyOf={({ eventId }) => eventId}
        emptyText={texts.noQuarantine}
      />
    </Section>
  )
}

const ReplayButton = ({ eventId }: { readonly eventId: string }) => {
  const texts = useUiStrings().callbacks
  const queryClient = useQueryClient()
  const { mutate, data, error, isPending } = api.useMutation('post', '/v1/quarantine/{eventId}/replay', {
    onSuccess: () => queryClient.invalidateQueries({ queryKey: ['get', '/v1/quarantine'] }),
  })
  if (data) {
    return texts.replayResults[data.result]
  }
  return (
    <>
      <Button label={texts.replay} disabled={isPending} onClick={() => mutate({ params: { path: { eventId } } })} />
      <ErrorNotice error={error} />
    </>
  )
}
