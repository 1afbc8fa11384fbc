import type { InMemoryLog } from '../log/log.js'
import { createEmitter } from './emit.js'
import { compileSource } from './engine.js'
import type { PersistedProjection } from './records.js'
import type { ProjectionInput } from './source.js'
import { toProjectionInput } from './source.js'

/** A projection's position. A reset clears it. */
export interface ProjectionProgress {
  /** The log index of the next record to process. */
  next: number
  position: string
  handled: number
}

export const createInitialProgress = (): ProjectionProgress => ({ next: 0, position: '', handled: 0 })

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
  projectionId: number,
  config: PersistedProjection,
  progress: ProjectionProgress,
): RunningProjection => {
  const { query: source, emitEnabled, epoch, version } = config
  const emitter = createEmitter(log, { projectionId, epoch, version })
  const { category, handles, run } = compileSource(source)

  const processInput = (input: ProjectionInput): void => {
    const emissions = run(input.event)
    if (!emitEnabled && emissions.length > 0) {
      throw new Error("'emit' is not allowed by the projection/configuration/mode")
    }
    emitter.write(input, emissions)
  }

  return {
    initialPosition: `$ce-${category}: -1`,
    step: () => {
      for (const end = progress.handled + batchSize; progress.next < log.records.length && progress.handled < end; progress.next += 1) {
        const input = toProjectionInput(log, category, log.records[progress.next]!)
        // As on the server, events without a handler do not count toward the reported progress.
        if (!input || !handles(input.event)) {
          continue
        }
        try {
          processInput(input)
        } catch (error) {
          throw new ProjectionFaultAtPosition(input.position, error)
        }
        progress.handled += 1
        progress.position = input.position
      }
      return progress.next < log.records.length
    },
  }
}

/** A projection fault, with the position at which it occurred. */
export class ProjectionFaultAtPosition extends Error {
  constructor(position: string, cause: unknown) {
    super(Error.isError(cause) ? cause.message : String(cause))
    this.position = position
  }
  readonly position: string
}
