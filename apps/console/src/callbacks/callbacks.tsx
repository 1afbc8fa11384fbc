import { useQueryClient } from '@tanstack/react-query'
import { api, type Schemas } from '../api/client.js'
import { paged } from '../api/pages.js'
import { Button, Copy, Failure, Json, Loaded, Notice, Page, Section } from '../parts/page.js'
import { Badge, RoomLink } from '../parts/small.js'
import { PagedTable, Table, type Column } from '../parts/table.js'
import { Time, useTexts } from '../preferences/preferences.js'
import { LastHour, nameOf } from './last-hour.js'

type Report = Schemas['CallbackReport']

/** Whether the vendor's callbacks arrive, and what became of them. */
export const Callbacks = () => {
  const texts = useTexts()
  const report = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 2_000 })
  const { unreportedChanges: missing, recent = [] } = report.data ?? {}
  return (
    <Page title={texts.frame.callbacks}>
      <Loaded query={report}>
        {(data) => (
          <>
            {missing?.callbacksMissing && <Missing key={missing.lastFoundAt} changes={missing} />}
            {recent.length > 0 ? (
              <LastHour report={data} readAt={report.dataUpdatedAt} />
            ) : (
              <Notice title={texts.callbacks.waiting}>
                {texts.callbacks.waitingDetail}
                <Address address={data.address} />
              </Notice>
            )}
            <Refusals refusals={data.refusals} />
          </>
        )}
      </Loaded>
      <Quarantine />
      {report.data && recent.length > 0 && (
        <>
          <Setup report={report.data} />
          <Recent arrivals={recent} />
        </>
      )}
    </Page>
  )
}

/** Changes that came without a callback, each with its room. */
const Missing = ({ changes: { lastHour, lastFoundAt } }: { readonly changes: Report['unreportedChanges'] }) => {
  const { callbacks, health, frame } = useTexts()
  const { data } = api.useQuery('get', '/v1/callbacks/missing', {}, { staleTime: Infinity })
  return (
    <Notice role="alert" title={frame.state.unheard}>
      {health.unreported(lastHour)} {callbacks.missingDetail} <Time at={lastFoundAt} />
      <span className="line row">
        {[...new Set(data?.items.map(({ roomId }) => roomId))].map((roomId) => (
          <RoomLink key={roomId} roomId={roomId} />
        ))}
      </span>
    </Notice>
  )
}

const Address = ({ address }: Pick<Report, 'address'>) => (
  <span className="row">
    <code>{address}</code>
    <Copy text={address} />
  </span>
)

/** What the last callbacks were, and how late each came. */
const Recent = ({ arrivals }: { readonly arrivals: Report['recent'] }) => {
  const { callbacks: texts, history, sources } = useTexts()
  const columns: readonly Column<Report['recent'][number]>[] = [
    { title: history.when, className: 'when', cell: ({ at }) => <Time at={at} /> },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.result, cell: ({ result }) => nameOf(texts.resultNames, result) },
    { title: texts.delay, className: 'number', cell: ({ delayMs }) => (delayMs === null ? '–' : texts.seconds(delayMs / 1000)) },
    { title: texts.sender, cell: ({ sender }) => sender },
  ]
  return (
    <Section title={texts.recent(arrivals.length)}>
      {/* Several may come within a millisecond. */}
      <Table label={texts.last} columns={columns} rows={arrivals} keyOf={(arrival) => `${arrivals.length - arrivals.indexOf(arrival)}`} />
    </Section>
  )
}

/** What the vendor has to be told. */
const Setup = ({ report: { address, neverReceived } }: { readonly report: Report }) => {
  const texts = useTexts().callbacks
  return (
    <Section title={texts.address}>
      <Address address={address} />
      {neverReceived.length > 0 && (
        <>
          <h3>{texts.never}</h3>
          <p className="quiet">{texts.neverDetail}</p>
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

const Refusals = ({ refusals }: Pick<Report, 'refusals'>) => {
  const { callbacks: texts, fields, history, sources } = useTexts()
  const columns: readonly Column<Report['refusals'][number]>[] = [
    { title: history.when, cell: ({ at }) => <Time at={at} /> },
    { title: fields.reason, cell: ({ reason }) => reason },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.sender, cell: ({ sender }) => sender },
  ]
  return (
    <Section title={texts.refusals}>
      <Table label={texts.refusals} columns={columns} rows={refusals} keyOf={JSON.stringify} none={texts.noRefusals} />
    </Section>
  )
}

/** Callbacks that were kept because they could not be read, each with why, its body, and a way to try again. */
const Quarantine = () => {
  const { callbacks: texts, history, sources } = useTexts()
  const query = api.useInfiniteQuery('get', '/v1/quarantine', {}, paged)
  const columns: readonly Column<Schemas['QuarantinedCallback']>[] = [
    { title: history.when, cell: ({ recordedAt }) => <Time at={recordedAt} /> },
    {
      title: texts.why,
      cell: ({ why, callback }) => (
        <>
          {why}
          <details>
            <summary>{texts.body}</summary>
            <Json value={callback.body} />
          </details>
        </>
      ),
    },
    { title: sources.command, cell: ({ command }) => command },
    { title: texts.sender, cell: ({ callback }) => callback.receivedFrom },
    { title: texts.replay, cell: ({ eventId }) => <Replay eventId={eventId} /> },
  ]
  return (
    <Section title={texts.quarantine}>
      <p className="quiet">{texts.quarantineDetail}</p>
      <PagedTable label={texts.quarantine} columns={columns} query={query} keyOf={({ eventId }) => eventId} none={texts.noQuarantine} />
    </Section>
  )
}

const Replay = ({ eventId }: { readonly eventId: string }) => {
  const texts = useTexts().callbacks
  const queryClient = useQueryClient()
  const { mutate, data, error, isPending } = api.useMutation('post', '/v1/quarantine/{eventId}/replay', {
    onSuccess: () => queryClient.invalidateQueries({ queryKey: ['get', '/v1/quarantine'] }),
  })
  if (data) {
    return texts.replayed[data.result]
  }
  return (
    <>
      <Button label={texts.replay} disabled={isPending} onClick={() => mutate({ params: { path: { eventId } } })} />
      <Failure error={error} />
    </>
  )
}
