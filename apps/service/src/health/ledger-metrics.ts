import type { LookResult, OnConfirmed, Settlement } from '#ledger'
import { counter, gauge, gauges, histogram } from '#platform'
import type { EventStore } from '#store'
import type { ProjectionStatus } from '#store/projections'
import type { Adapters } from '../startup/adapters.js'
import type { FeedServices } from '../parts.js'
import type { ConsumerLags } from '../feed/consumer-view.js'
import { lagOf, lagOfIndex } from './lag.js'
import { shareAnswer } from './share-answer.js'

type Parts = Pick<Adapters, 'store' | 'directory' | 'projections'>

/** Shows in the metrics how far what is computed from the log has come; asked for at each look, not in between. */
export const measureProgress = ({ store, directory, projections }: Parts): void => {
  const states = shareAnswer(() => projections.status())
  const perProjection = (name: string, help: string, valueOf: (state: ProjectionStatus) => number) =>
    gauges(name, `${help}. Absent while the store does not answer`, ['projection'], async () =>
      (await states()).map((state) => ({ labels: { projection: state.name }, value: valueOf(state) })),
    )

  perProjection('room_ledger_projection_lag', 'Events that a projection has not handled yet; 0 = none', lagOf)
  perProjection('room_ledger_projection_running', '1 = the projection runs, 0 = it is faulted or stopped', ({ status }) =>
    status === 'Running' ? 1 : 0,
  )
  perProjection(
    'room_ledger_projection_progress_ratio',
    'How much of the log a projection has read, 0 to 1: how far a rebuild is',
    (state) => 1 - lagOf(state) / (Number(state.head) + 1),
  )
  gauge(
    'room_ledger_directory_lag',
    `How far the search index is behind the end of the log, in ${unitOf(store)}; 0 = not at all. Absent while the store does not answer`,
    () => lagOfIndex({ store, directory }),
  )
}

/** Positions in the log: EventStoreDB counts its bytes. */
export const unitOf = ({ engine }: EventStore): string => (engine === 'eventstoredb' ? 'bytes of the log' : 'events')

const looks = counter(
  'room_ledger_drift_looks_total',
  'Rooms that the walk for drift reached, by result: same, different, missing (not recorded yet), skipped, refused, unanswered',
  ['result'],
)
const facts = counter('room_ledger_drift_facts_total', 'Facts that the walk for drift found and no callback had reported, by type', [
  'type',
])

/** @param found types of the facts that the look found */
export const countLook = (result: LookResult, found: readonly string[]): void => {
  looks.inc({ result })
  for (const type of found) facts.inc({ type })
}

export const measureDrift = ({ driftHold, lastRoundMs }: Pick<Settlement, 'driftHold' | 'lastRoundMs'>): void => {
  // An alert sees a counter grow only from a value that it had before.
  looks.inc({ result: 'different' }, 0)
  gauge(
    'room_ledger_drift_held',
    '1 = rooms that are missing at the vendor are not recorded as gone until an administrator decides (POST /v1/drift), 0 = they are. Absent while the store does not answer',
    async () => ((await driftHold.read()).state === 'held' ? 1 : 0),
  )
  gauge(
    'room_ledger_drift_round_seconds',
    'How long the last full walk over all active rooms took. Absent before the first is over',
    () => {
      const took = lastRoundMs()
      if (took === undefined) throw new Error('no round yet')
      return took / 1000
    },
  )
}

export const measureFeed = ({ streams }: Pick<FeedServices, 'streams'>, lags: ConsumerLags): void => {
  gauge('room_ledger_feed_streams', 'Event streams that are open', () => streams.open())
  gauge('room_ledger_feed_streams_behind', 'Open event streams whose client has not taken all that it was sent', () => streams.behind())
  gauges(
    'room_ledger_consumer_lag',
    'Events that a named consumer has not acknowledged, counted to 10,000 at the most. Absent while the store does not answer',
    ['consumer'],
    async () =>
      (await lags()).flatMap(({ registration: { name }, waiting }) =>
        waiting ? { labels: { consumer: name }, value: waiting.count } : [],
      ),
  )
}

const confirmation = histogram(
  'room_ledger_confirmation_seconds',
  'From the request of an operation until a fact confirmed it, by kind and source of the fact (callback, reconciliation)',
  ['kind', 'source'],
  [0.1, 0.3, 1, 3, 10, 30, 60, 300],
)

/** Measures how long an operation waited for its fact. */
export const measureConfirmed: OnConfirmed = ({ kind, requestedAt }, { source, recordedAt }) =>
  confirmation.observe({ kind, source }, Math.max(0, Date.parse(recordedAt) - Date.parse(requestedAt)) / 1000)
