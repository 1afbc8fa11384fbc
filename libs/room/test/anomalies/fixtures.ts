import * as fc from 'fast-check'
import {
  findRoomAnomalies,
  foldRoom,
  isOkFinding,
  type Actor,
  type Anomaly,
  type AnomalyKind,
  type RecordedFact,
  type RoomEvent,
  type RoomEventMetadata,
} from '../../src/index.js'
import { arbitraryFacts } from '../support/arbitraries.js'

export const account = (id: string): Actor => ({ kind: 'account', id })
export const apiClient = (id: string): Actor => ({ kind: 'apiClient', id })
export const system: Actor = { kind: 'system', id: '@TIM#SYSTEM' }

/** Generates facts like `arbitraryFacts`, but with varied actors, sources, and recording delays. */
export const arbitraryFactsWithActors: fc.Arbitrary<RecordedFact[]> = arbitraryFacts({ maxLength: 20 }).chain((facts) =>
  fc
    .array(
      fc.record({
        actor: fc.constantFrom(account('anna'), account('ben'), apiClient('ben'), system),
        delayMs: fc.constantFrom(-500, 0, 60_000, 60_001, 90_000),
        source: fc.constantFrom('callback' as const, 'reconciliation' as const),
      }),
      { minLength: facts.length, maxLength: facts.length },
    )
    .map((variations) => facts.map((fact, i) => withDelay(fact, variations[i]!))),
)

const withDelay = (
  fact: RecordedFact,
  { delayMs, ...overrides }: { actor: Actor; delayMs: number; source: RoomEventMetadata['source'] },
) => {
  const metadata = { ...fact.metadata, ...overrides, recordedAt: addMilliseconds(fact.metadata.occurredAt, delayMs) }
  // The ledger never stores an OK as a create or a destroy.
  const isImpossibleOk = isOkFinding(metadata) && (fact.type === 'RoomCreated' || fact.type === 'RoomDestroyed')
  return { ...fact, metadata: isImpossibleOk ? { ...metadata, timeSource: 'observed' as const } : metadata }
}

export const addMilliseconds = (time: string, ms: number): string => new Date(Date.parse(time) + ms).toISOString()

/** Returns the anomalies of one kind in a room. */
export const findAnomaliesOfKind = <K extends AnomalyKind>(kind: K, events: Iterable<RoomEvent>, lateMs = 60_000) =>
  findRoomAnomalies('r', foldRoom([...events]), { lateMs }).filter(
    (anomaly): anomaly is Extract<Anomaly, { kind: K }> => anomaly.kind === kind,
  )
