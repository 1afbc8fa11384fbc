import type { Kept } from './records.js'
import type { Progress, Running } from './running.js'

export type Status = 'Running' | 'Stopped' | 'Aborted/Stopped' | 'Faulted (Enabled)' | 'Faulted'

export interface Managed {
  readonly name: string
  readonly id: number
  kept: Kept
  progress: Progress
  status: Status
  reason: string
  /** Undefined while the projection is stopped or if its source does not compile. */
  running: Running | undefined
  /** The version that last ran, which is the version that the server reports. */
  ranAs: number
  /** True if the source does not compile. The server then cannot even report the projection's statistics. */
  broken: boolean
}

/** The server's name for the reason that it rejected a command. */
export type Refusal = 'NotFound' | 'Conflict' | 'OperationFailed'

/** Manages and runs the projections of one server. */
export interface Manager {
  readonly all: ReadonlyMap<string, Managed>
  create(name: string, query: string, emitEnabled: boolean): Refusal | undefined
  update(name: string, query: string, emitEnabled: boolean | undefined): Refusal | undefined
  enable(name: string): Refusal | undefined
  disable(name: string, how: 'Stopped' | 'Aborted/Stopped'): Refusal | undefined
  reset(name: string): Refusal | undefined
  delete(name: string): Refusal | undefined
  /** Takes a snapshot of all projections, and returns a function that restores it. */
  save(): () => void
  close(): void
}
