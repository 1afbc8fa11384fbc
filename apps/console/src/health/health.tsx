import { useQueryClient } from '@tanstack/react-query'
import { Link, type LinkProps } from '@tanstack/react-router'
import { ClipboardCheck } from 'lucide-react'
import { api, type Schemas } from '../api/client.js'
import { SigningStoppedAlert } from './signing-stopped.js'
import { InboxNotice } from '../callbacks/inbox-notice.js'
import { Button, ErrorNotice, noticeIcons, QueryResult, Page, Section } from '../components/page.js'
import { PageLink } from '../components/page-link.js'
import { Badge, DescriptionItem, RoomLink } from '../components/inline.js'
import { Time, useShortTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel, omitManualPaths } from '../texts/format.js'
import { RetentionPauseNotice } from './retention-pause.js'

interface StatusProps {
  readonly status: Schemas['ServiceStatus']
}

/** Summarizes whether the service is working and what is wrong, followed by the status of each component. */
export const HealthPage = () => {
  const { layout, health, production } = useUiStrings()
  const status = api.useQuery('get', '/v1/status', {}, { refetchInterval: 5_000 })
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
            <HealthSummary status={data} />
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

/** A health problem. Its text completes the status headline, as in "Running, but callbacks are missing". */
interface HealthProblem {
  readonly text: string
  /** The page where the user can learn more or fix the problem. */
  readonly to?: LinkProps['to']
  /** Whether the problem prevents the service from working. */
  readonly isFatal?: boolean
}

/** How many events a feed consumer or an index can fall behind before it is reported. Some lag is normal, because they read in batches. */
const maxNormalLag = 1_000

/** Returns the service's current problems, most severe first. */
const useProblems = (status: Schemas['ServiceStatus']): readonly HealthProblem[] => {
  const { health, production } = useUiStrings()
  const texts = health.problems
  const formatShortTime = useShortTimeFormat()
  const { store, projections, directory, tree, vendor, drift, checkpoint, sink, consumers, deliveries, forwards, callbacks, recentGap } =
    status
  const candidates: readonly (HealthProblem | false)[] = [
    !store.ok && { text: texts.store, isFatal: true },
    ...projections.map(
      ({ name, status, stateReason }) => status !== 'Running' && { text: texts.stopped(name, stateReason ?? status), isFatal: true },
    ),
    !(vendor.reachable && vendor.breaker === 'closed') && { text: texts.vendor(vendor.lastFailure?.cause) },
    ...status.checklist
      .filter(({ ok, isUrgent }) => !ok && isUrgent)
      .map(({ id }) => ({ text: texts.urgentStep(production.checks[id] ?? id), to: '/health/production' as const })),
    status.clock.problem !== null && { text: texts.clock(Math.round(status.clock.offsetMs / 1000)) },
    drift === 'held' && { text: texts.drift },
    callbacks.outage !== null && { text: texts.callbacks, to: '/callbacks' },
    ...status.silentInstances.map(({ id, host, since }) => ({ text: texts.silentInstance(id, host, formatShortTime(since)) })),
    ...deliveries.notTaken.map(({ name, since: at }) => ({
      text: texts.webhook(name, at && formatShortTime(at)),
      to: '/webhooks' as const,
    })),
    recentGap !== null && { text: texts.gap(formatShortTime(recentGap.from), formatShortTime(recentGap.to!)), to: '/coverage' },
    Boolean(status.retention?.paused) && { text: texts.retention },
    forwards.behind > 0 && { text: texts.forwards(forwards.behind) },
    checkpoint.refused !== null && { text: texts.checkpoint(checkpoint.refused), to: '/audit/integrity' },
    ...status.streamProblems.map(({ message }) => ({ text: texts.stream(message) })),
    sink.failure !== null && { text: texts.sink(sink.failure) },
    Math.max(directory.lag, tree.lag) > maxNormalLag && { text: texts.index },
    consumers.greatestLag > maxNormalLag && { text: texts.consumer, to: '/feed' },
  ]
  return candidates.filter((problem) => problem !== false)
}

const HealthSummary = ({ status }: StatusProps) => {
  const { health: texts, callbacks } = useUiStrings()
  const { lastHour: lostCallbacks } = status.callbacks.unreportedChanges
  const problems = useProblems(status)
  const problemTone = problems.some(({ isFatal }) => isFatal) ? 'bad' : 'warn'
  const tone = problems.length > 0 ? problemTone : 'good'
  const Icon = noticeIcons[tone]
  return (
    <div role="status" className={`notice verdict ${tone}`}>
      <Icon />
      {problems.length === 0 && <strong>{texts.healthy}</strong>}
      {problems.map(({ text, to, isFatal }, index) => (
        <p key={text}>
          {index === 0 && <strong>{isFatal ? texts.unhealthy : texts.running}</strong>}
          {index === 0 && (isFatal ? texts.fatalSeparator : texts.warningSeparator)}
          {to ? <PageLink to={to}>{text}</PageLink> : <span>{text}</span>}
        </p>
      ))}
      {lostCallbacks > 0 && (
        <Link to="/callbacks" className="small">
          {callbacks.isolatedLoss(lostCallbacks)}
        </Link>
      )}
    </div>
  )
}

const ComponentStatus = ({ status }: StatusProps) => {
  const { health: texts, layout, feed, callbacks: callbackTexts } = useUiStrings()
  const { store, projections, directory, tree, vendor, checkpoint, sink, consumers, deliveries, drift } = status
  // Unlike the status, this report remembers the callbacks from before a restart.
  const report = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 5_000 }).data
  const lastArrival = report?.recent[0]
  const formatProgress = ({ lag, rebuilding }: typeof tree) => {
    if (rebuilding) {
      return <span className="dot busy">{texts.rebuilding}</span>
    }
    return <span className={lag > maxNormalLag ? 'dot warn' : 'dot good'}>{lag > 0 ? texts.behind(lag) : feed.upToDate}</span>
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
        <DescriptionItem name={texts.searchIndex} value={formatProgress(directory)} />
        <DescriptionItem name={texts.merkleTree} value={formatProgress(tree)} />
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

/** Shows the production readiness checklist, with open items first. */
export const ProductionChecklistPage = () => {
  const texts = useUiStrings().production
  const status = api.useQuery('get', '/v1/status')
  return (
    <Page title={texts.title} description={<Link to="/health">{texts.back}</Link>}>
      <QueryResult query={status}>
        {({ checklist }) => (
          <Section title={texts.remaining(checklist.filter(({ ok }) => !ok).length)}>
            <ul className="items checklist">
              {checklist
                .toSorted((a, b) => Number(a.ok) - Number(b.ok))
                .map(({ id, ok, isUrgent, detail }) => (
                  <li key={id}>
                    {ok ? (
                      <Badge tone="good">{texts.done}</Badge>
                    ) : (
                      <Badge tone={isUrgent ? 'bad' : 'warn'}>{isUrgent ? texts.urgent : texts.todo}</Badge>
                    )}
                    <p>
                      <strong>{texts.checks[id] ?? id}</strong>
                      {!ok && <span className="line quiet">{texts.details[id] ?? omitManualPaths(detail ?? '')}</span>}
                    </p>
                  </li>
                ))}
            </ul>
          </Section>
        )}
      </QueryResult>
      <Section title={texts.manualTitle} description={texts.manualDetail}>
        <ul className="items checklist">
          {Object.values(texts.manualChecks).map(({ title, detail }) => (
            <li key={title}>
              <Badge>{texts.manual}</Badge>
              <p>
                <strong>{title}</strong>
                <span className="line quiet">{detail}</span>
              </p>
            </li>
          ))}
        </ul>
      </Section>
    </Page>
  )
}
