import type { PersistedProjection } from './records.js'
import type { ProjectionProgress, RunningProjection } from './running.js'

export type ManagedProjectionStatus = 'Running' | 'Stopped' | 'Aborted/Stopped' | 'Faulted (Enabled)' | 'Faulted'

export interface ManagedProjection {
  readonly name: string
  readonly id: number
  config: PersistedProjection
  progress: ProjectionProgress
  status: ManagedProjectionStatus
  reason: string
  /** Undefined while the projection is stopped or if its source does not compile. */
  running: RunningProjection | undefined
  /** The version that last ran, which is the version that the server reports. */
  lastRunVersion: number
  /** True if the source does not compile. The server then cannot even report the projection's statistics. */
  hasCompileError: boolean
}

/** The server's name for the reason that it rejected a command. */
export type RejectionReason = 'NotFound' | 'Conflict' | 'OperationFailed'

/** Manages and runs the projections of one server. */
export interface ProjectionManager {
  readonly all: ReadonlyMap<string, ManagedProjection>
  create(name: string, query: string, emitEnabled: boolean): RejectionReason | undefined
  update(name: string, query: string, emitEnabled: boolean | undefined): RejectionReason | undefined
  enable(name: string): RejectionReason | undefined
  disable(name: string, how: 'Stopped' | 'Aborted/Stopped'): RejectionReason | undefined
  reset(name: string): RejectionReason | undefined
  delete(name: string): RejectionReason | undefined
  /** Takes a snapshot of all projections, and returns a function that restores it. */
  save(): () => void
  close(): void
}
