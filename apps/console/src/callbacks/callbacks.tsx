import { useQueryClient } from '@tanstack/react-query'
import { ArrowDownToLine } from 'lucide-react'
import { useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { paginationOptions } from '../api/pagination.js'
import { Button, CopyableText, EmptyState, ErrorNotice, JsonBlock, QueryResult, Notice, Page, Section } from '../components/page.js'
import { Badge, RoomLink, type StatusTone } from '../components/inline.js'
import { PagedTable, Table, type TableColumn } from '../components/table.js'
import { GapSteps } from '../coverage/gap-steps.js'
import { Time, usePreferences, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { toChineseReason, type ReasonCode } from '../texts/reasons.js'
import { InboxNotice } from './inbox-notice.js'
import { CallbackActivity, callbackResultLabel } from './last-hour.js'

type Report = Schemas['CallbackReport']

/** Shows whether the vendor's callbacks are arriving and how they were processed. */
export const CallbacksPage = () => {
  const texts = useUiStrings()
  const report = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 2_000 })
  const { recent = [] } = report.data ?? {}
  const recentGap = api.useQuery('get', '/v1/status', {}, { refetchInterval: 15_000 }).data?.recentGap
  return (
    <Page title={texts.layout.callbacks} description={texts.callbacks.description}>
      <InboxNotice />
      {recentGap && <GapSteps from={recentGap.from} to={recentGap.to!} linksToCoverage />}
      <QueryResult query={report} showsIncomplete>
        {(data) => (
          <>
            {(data.outage !== null || data.unreportedChanges.lastHour > 0) && (
              <MissingCallbacksNotice key={data.unreportedChanges.lastFoundAt} report={data} />
            )}
            {recent.length > 0 ? (
              <CallbackActivity report={data} fetchedAt={report.dataUpdatedAt} />
            ) : (
              <EmptyState icon={ArrowDownToLine} title={texts.callbacks.waiting}>
                {texts.callbacks.waitingDetail}
                <CallbackUrl address={data.address} />
              </EmptyState>
            )}
            {data.refusals.length > 0 && <RejectedCallbacks refusals={data.refusals} since={data.since} />}
          </>
        )}
      </QueryResult>
      <Quarantine receivedCount={report.data && (report.data.results['quarantined'] ?? 0)} />
      {report.data && recent.length > 0 && (
        <>
          <RecentCallbacks arrivals={recent} />
          <VendorSetup report={report.data} />
        </>
      )}
    </Page>
  )
}

const maxIsolatedLosses = 10

/** Explains an outage or an isolated loss, and links to the rooms that changed without a callback. */
const MissingCallbacksNotice = ({ report: { outage, unreportedChanges } }: { readonly report: Report }) => {
  const { lastHour, lastFoundAt } = unreportedChanges
  const { callbacks, health, layout } = useUiStrings()
  const { data } = api.useQuery('get', '/v1/callbacks/missing', {}, { staleTime: Infinity })
  return (
    <Notice
      role="alert"
      tone={outage ? 'bad' : 'warn'}
      title={outage || lastHour > maxIsolatedLosses ? layout.healthStates.callbacksMissing : callbacks.isolatedLoss(lastHour)}
    >
      {lastHour > 0 && health.unreported(lastHour)}{' '}
      {outage ? `${callbacks.outages[outage.problem]} ${callbacks.outageSince}` : callbacks.isolatedLossDetail}{' '}
      <Time at={outage?.since ?? lastFoundAt} />
      {lastHour > 0 && <span className="line quiet">{callbacks.newRoomsNotCounted}</span>}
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
    <CopyableText text={address} />
  </span>
)

const resultTones: Readonly<Record<string, StatusTone>> = {
  recorded: 'good',
  inbox: 'busy',
  quarantined: 'warn',
  refused: 'bad',
  failed: 'bad',
}

/** Lists the most recent callbacks and the delay of each. */
const RecentCallbacks = ({ arrivals }: { readonly arrivals: Report['recent'] }) => {
  const { callbacks: texts, history, rooms } = useUiStrings()
  const columns: readonly TableColumn<Report['recent'][number]>[] = [
    { title: texts.callback, className: 'command', cell: ({ command }) => <code>{command}</code> },
    {
      title: rooms.room,
      className: 'self-evident',
      cell: ({ roomId, at }) => (roomId ? <RoomLink roomId={roomId} broadcastOf={{ recordedBy: at }} /> : '–'),
    },
    {
      title: texts.result,
      className: 'narrow corner',
      cell: ({ result }) => <Badge tone={resultTones[result]}>{callbackResultLabel(texts.resultNames, result)}</Badge>,
    },
    { title: texts.delay, className: 'number inline', cell: ({ delayMs }) => (delayMs === null ? '–' : texts.seconds(delayMs / 1000)) },
    { title: texts.sender, className: 'narrow secondary', cell: ({ sender }) => sender },
    { title: history.time, className: 'recent self-evident', cell: ({ at }) => <Time at={at} isRelative /> },
  ]
  return (
    <Section title={texts.recent(arrivals.length)}>
      {/* The key is the position, because several callbacks can arrive within the same millisecond. */}
      <Table
        label={texts.recent(arrivals.length)}
        columns={columns}
        rows={arrivals}
        pageSize={10}
        keyOf={(arrival) => `${arrivals.length - arrivals.indexOf(arrival)}`}
      />
    </Section>
  )
}

/** Shows the callback URL to configure at the vendor, and the callback types that have not arrived since the service started. */
const VendorSetup = ({ report: { address, neverReceived, since } }: { readonly report: Report }) => {
  const texts = useUiStrings().callbacks
  const formatTime = useTimeFormat()
  return (
    <>
      <Section title={texts.callbackUrl}>
        <CallbackUrl address={address} />
      </Section>
      {neverReceived.length > 0 && (
        <Section title={texts.unseenTypes} description={`${texts.notReceivedSince(formatTime(since))} ${texts.notReceivedDetail}`}>
          <p className="row">
            {neverReceived.map((command) => (
              <Badge key={command}>{command}</Badge>
            ))}
          </p>
        </Section>
      )}
    </>
  )
}

/** A translated reason offers its original, which the manual and the log use. */
const ServiceReason = ({ code, reason }: { readonly code: ReasonCode; readonly reason: string }) => {
  const texts = useUiStrings().problems
  if (usePreferences().language === 'en') {
    return reason
  }
  return (
    <>
      {toChineseReason(code, reason)}
      <details>
        <summary>{texts.originalMessage}</summary>
        <span lang="en">{reason}</span>
      </details>
    </>
  )
}

const RejectedCallbacks = ({ refusals, since }: Pick<Report, 'refusals' | 'since'>) => {
  const formatTime = useTimeFormat()
  const { callbacks: texts, fields, history } = useUiStrings()
  const columns: readonly TableColumn<Report['refusals'][number]>[] = [
    { title: history.time, className: 'recent', cell: ({ at }) => <Time at={at} isRelative /> },
    { title: fields.reason, className: 'text', cell: ({ reason, reasonCode }) => <ServiceReason code={reasonCode} reason={reason} /> },
    { title: texts.callback, className: 'command', cell: ({ command }) => <code>{command}</code> },
    { title: texts.sender, className: 'narrow', cell: ({ sender }) => sender },
  ]
  return (
    <Section title={texts.rejections} description={texts.rejectionsDetail(formatTime(since))}>
      <Table label={texts.rejections} columns={columns} rows={refusals} pageSize={10} keyOf={JSON.stringify} />
    </Section>
  )
}

/**
 * Lists the callbacks that could not be parsed, each with the reason, the body, and a replay button. Renders nothing if there are none.
 * Each read adds an access log entry, so the list does not poll. It offers a refresh when `receivedCount` changes.
 */
const Quarantine = ({ receivedCount }: { readonly receivedCount: number | undefined }) => {
  const { callbacks: texts, history, refresh } = useUiStrings()
  const query = api.useInfiniteQuery('get', '/v1/quarantine', {}, paginationOptions)
  const [shownCount, setShownCount] = useState(receivedCount)
  if (shownCount === undefined && receivedCount !== undefined) {
    setShownCount(receivedCount)
  }
  const needsRefresh = shownCount !== receivedCount && receivedCount !== 0
  const update = () => {
    setShownCount(receivedCount)
    void query.refetch()
  }
  const columns: readonly TableColumn<Schemas['QuarantinedCallback']>[] = [
    { title: history.time, className: 'recent', cell: ({ recordedAt }) => <Time at={recordedAt} isRelative /> },
    {
      title: texts.quarantineReason,
      className: 'text',
      cell: ({ why, whyCode, callback }) => (
        <>
          <ServiceReason code={whyCode} reason={why} />
          <details>
            <summary>{texts.body}</summary>
            <JsonBlock value={callback.body} />
          </details>
        </>
      ),
    },
    { title: texts.callback, className: 'command', cell: ({ command }) => <code>{command}</code> },
    { title: texts.sender, className: 'narrow', cell: ({ callback }) => callback.receivedFrom },
    { title: texts.replay, className: 'narrow', cell: ({ eventId }) => <ReplayButton eventId={eventId} /> },
  ]
  if (!needsRefresh && !query.error && !query.data?.pages[0]?.items.length) {
    return null
  }
  return (
    <Section
      title={texts.quarantine}
      description={texts.quarantineDetail}
      actions={needsRefresh && <Button label={refresh} onClick={update} />}
    >
      <PagedTable label={texts.quarantine} columns={columns} query={query} pageSize={10} keyOf={({ eventId }) => eventId} />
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
