import type { RecordedEvent } from '#store'
import type { BatchOutcome, PartitionState } from './engine/interpreter.js'
import { createInterpreter } from './engine/interpreter.js'
import { createProcessor } from './engine/processor.js'
import { handlesEvent } from './engine/query.js'
import type { InMemoryLog } from '../log/log.js'
import { createEmitter } from './emit.js'
import type { PersistedProjection } from './records.js'
import type { ProjectionInput } from './source.js'
import { toProjectionInput } from './source.js'

/** A projection's position and state. A reset clears them. */
export interface ProjectionProgress {
  readonly partitions: Map<string, PartitionState>
  /** The log index of the next record to process. */
  next: number
  position: string
  handled: number
}

export const createInitialProgress = (): ProjectionProgress => ({ partitions: new Map(), next: 0, position: '', handled: 0 })

/** A running projection. It feeds events from the log to the engine and appends the events that the engine emits. */
export interface RunningProjection {
  /** The position to report before any event has been processed. */
  readonly initialPosition: string
  /**
   * Processes one batch, and returns whether more records remain.
   * @throws Error if the projection faults
   */
  step(): boolean
}

/** The number of events per step. It is small, so that other work on this thread is not blocked for long. */
const batchSize = 20

/** @throws Error if the source does not compile */
export const startProjection = (
  log: InMemoryLog,
  name: string,
  projectionId: number,
  config: PersistedProjection,
  progress: ProjectionProgress,
): RunningProjection => {
  const { query: source, emitEnabled, epoch, version } = config
  const emitter = createEmitter(log, { projectionId, epoch, version })
  let currentInput: ProjectionInput | undefined

  const persist = (_: readonly RecordedEvent[], { emitted, partitions }: BatchOutcome): void => {
    const resultStreamPrefix = `$projections-${name}-`
    if (!emitEnabled && emitted.some(({ emissions }) => emissions.some(({ stream }) => !stream.startsWith(resultStreamPrefix)))) {
      throw new Error("'emit' is not allowed by the projection/configuration/mode")
    }
    for (const { emissions } of emitted) {
      emitter.write(currentInput!, emissions)
    }
    for (const [partition, state] of partitions) {
      progress.partitions.set(partition, state)
    }
  }
  const startInterpreter = () =>
    createInterpreter({
      definition: { name, version: 1, source, emits: true },
      load: (partition) => progress.partitions.get(partition),
      log: () => undefined,
    })
  const processor = createProcessor(startInterpreter, persist)
  const { query } = processor

  return {
    initialPosition: query.source.kind === 'categories' ? `$ce-${query.source.names[0]}: -1` : 'C:0/P:-1',
    step: () => {
      // Process one event at a time, so that after a failure it is clear which events were persisted.
      for (let processedCount = 0; progress.next < log.records.length && processedCount < batchSize; progress.next += 1) {
        currentInput = toProjectionInput(log, query.source, log.records[progress.next]!)
        if (!currentInput) {
          continue
        }
        try {
          processor.process([currentInput.event])
        } catch (error) {
          throw new ProjectionFaultAtPosition(currentInput.position, error)
        }
        processedCount += 1
        // As on the server, events without a handler do not count toward the reported progress.
        if (!handlesEvent(query, currentInput.event.stream, currentInput.event.type)) {
          continue
        }
        progress.handled += 1
        progress.position = currentInput.position
      }
      return progress.next < log.records.length
    },
  }
}

/** A projection fault, with the position at which it occurred. */
export class ProjectionFaultAtPosition extends Error {
  constructor(position: string, cause: unknown) {
    super(cause instanceof Error ? cause.message : String(cause))
    this.position = position
  }
  readonly position: string
}
