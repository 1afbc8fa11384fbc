import { useQueryClient } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { ClipboardCheck } from 'lucide-react'
import { api, type Schemas } from '../api/client.js'
import { SigningStoppedAlert } from './signing-stopped.js'
import { InboxNotice } from '../callbacks/inbox-notice.js'
import { Button, ErrorNotice, QueryResult, Page, Section } from '../components/page.js'
import { DescriptionItem, RoomLink } from '../components/inline.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { HealthSummary } from './health-summary.js'
import { RetentionPauseNotice } from './retention-pause.js'
import { useHealth } from './use-health.js'

interface StatusProps {
  readonly status: Schemas['ServiceStatus']
}

/** Summarizes whether the service is working and what is wrong, followed by the status of each component. */
export const HealthPage = () => {
  const { layout, health, production } = useUiStrings()
  const { status, problems } = useHealth(5_000)
  return (
    <Page
      title={layout.health}
      description={health.description}
      actions={
        <Link to="/health/production" className="button">
          <ClipboardCheck />
          {production.title}
        </Link>
      }
    >
      <InboxNotice />
      <QueryResult query={status}>
        {(data) => (
          <>
            <HealthSummary role="status" problems={problems} lostCallbacks={data.callbacks.unreportedChanges.lastHour} />
            <SigningStoppedAlert />
            <RetentionPauseNotice retention={data.retention} />
            {data.drift !== 'running' && <MissingRooms />}
            <ComponentStatus status={data} />
          </>
        )}
      </QueryResult>
    </Page>
  )
}

const ComponentStatus = ({ status }: StatusProps) => {
  const { health: texts, layout, feed, callbacks: callbackTexts } = useUiStrings()
  const { store, projections, directory, tree, vendor, checkpoint, sink, consumers, deliveries, drift } = status
  // Unlike the status, this report remembers the callbacks from before a restart.
  const report = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 5_000 }).data
  const lastArrival = report?.recent[0]
  const formatProgress = ({ lag, rebuilding }: typeof tree, isLagging = false) => {
    if (rebuilding) {
      return <span className="dot busy">{texts.rebuilding}</span>
    }
    return <span className={isLagging ? 'dot warn' : 'dot good'}>{lag > 0 ? texts.behind(lag) : feed.upToDate}</span>
  }
  const kind = store.kind === 'sqlite' ? 'SQLite' : 'EventStoreDB'
  const withTime = (state: string, time: string | null | undefined) => (
    <>
      {state}
      {time && (
        <span className="quiet">
          {' '}
          <Time at={time} />
        </span>
      )}
    </>
  )
  return (
    <Section title={texts.components}>
      <dl className="properties">
        <DescriptionItem name={texts.store} value={store.size === null ? kind : `${kind}, ${texts.megabytes(store.size / 1e6)}`} />
        {projections.map(({ name, ...progress }) => (
          <DescriptionItem key={name} name={getFieldLabel(texts.projections, name)} value={formatProgress(progress)} />
        ))}
        <DescriptionItem name={texts.searchIndex} value={formatProgress(directory, status.problems.includes('room-index'))} />
        <DescriptionItem name={texts.merkleTree} value={formatProgress(tree, status.problems.includes('tree'))} />
        <DescriptionItem
          name={texts.vendor}
          value={
            <span className={vendor.reachable && vendor.breaker === 'closed' ? 'dot good' : 'dot warn'}>
              {texts.vendorRequests(vendor.inFlight, vendor.queued)}
            </span>
          }
        />
        <DescriptionItem
          name={texts.drift}
          value={<span className={drift === 'running' ? 'dot good' : 'dot warn'}>{texts.driftStates[drift]}</span>}
        />
        <DescriptionItem
          name={texts.checkpoint}
          value={withTime(checkpoint.last ? `${texts.eventCount(checkpoint.last.size)} ·` : texts.noneYet, checkpoint.last?.signedAt)}
        />
        <DescriptionItem name={texts.sink} value={withTime(sink.set ? texts.lastCopied : texts.notConfigured, sink.reachedAt)} />
        <DescriptionItem name={texts.consumers} value={texts.consumerCount(consumers.count)} />
        <DescriptionItem name={layout.webhooks} value={texts.webhooks(deliveries)} />
        <DescriptionItem
          name={layout.callbacks}
          value={report && withTime(lastArrival ? callbackTexts.lastReceived : texts.noneYet, lastArrival?.at)}
        />
        <DescriptionItem
          name={texts.version}
          value={withTime(`${status.version}, ${texts.startedAt(status.nodeVersion)}`, status.startedAt)}
        />
      </dl>
    </Section>
  )
}

/** The number of room links shown before the rest are collapsed. */
const maxShownRooms = 50

/** Shown when the vendor suddenly reports many rooms as missing. Asks an administrator to confirm that they were really destroyed. */
const MissingRooms = () => (
  <QueryResult query={api.useQuery('get', '/v1/drift', {}, { refetchInterval: 2_000 })}>
    {({ state, hold, remaining }) =>
      hold &&
      (state === 'held' ? (
        <MissingRoomsPrompt key={hold.since} hold={hold} />
      ) : (
        <RecordingProgress total={hold.roomIds.length} remaining={remaining ?? 0} />
      ))
    }
  </QueryResult>
)

const MissingRoomsPrompt = ({ hold: { since, looked, roomIds } }: { readonly hold: NonNullable<Schemas['DriftReport']['hold']> }) => {
  const texts = useUiStrings().health
  const queryClient = useQueryClient()
  const { mutate, error, isPending } = api.useMutation('post', '/v1/drift', { onSettled: () => queryClient.invalidateQueries() })
  const count = roomIds.length
  const links = roomIds.map((roomId) => <RoomLink key={roomId} roomId={roomId} />)
  const decide = (decision: 'accept' | 'discard') => () => mutate({ body: { decision, since } })
  return (
    <Section title={texts.missingRoomsTitle(count)} isCard>
      <p>{texts.missingRoomsDetail(count, looked)}</p>
      <p className="row">{links.slice(0, maxShownRooms)}</p>
      {count > maxShownRooms && (
        <details>
          <summary>{texts.moreRooms(count - maxShownRooms)}</summary>
          <p className="row">{links.slice(maxShownRooms)}</p>
        </details>
      )}
      <ErrorNotice error={error} />
      <div className="row">
        <Button label={texts.decisions.accept(count)} disabled={isPending} onClick={decide('accept')} />
        <Button label={texts.decisions.discard} disabled={isPending} onClick={decide('discard')} />
      </div>
    </Section>
  )
}

const RecordingProgress = ({ total, remaining }: { readonly total: number; readonly remaining: number }) => {
  const texts = useUiStrings().health
  return (
    <Section title={texts.driftStates.accepted}>
      <p role="status">
        <progress max={total} value={total - remaining} aria-label={texts.driftStates.accepted} />{' '}
        {texts.recordingProgress(total - remaining, total)}
      </p>
    </Section>
  )
}
