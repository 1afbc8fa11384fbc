import { missingProjectionReason } from '#store'
import { setTimeout as delay } from 'node:timers/promises'
import type { ProjectionDetails } from '@eventstore/db-client'
import type { ProjectionStatus } from '#store/projections'
import { isProjectionRejection, ProjectionRequestRejectedError, type ProjectionErrorReason } from './projection-errors.js'
import type { ProjectionAdminClient } from './projection-admin-client.js'

/** The startup states count as running, because the projection was not stopped and will be running in a moment. */
const runningStates = new Set(['Running', 'Creating', 'Loading', 'Loaded', 'Preparing', 'Prepared', 'Starting'])

/**
 * Parses the server's status string. It combines the projection's state and its processing state, as in `Faulted (Enabled)` or
 * `Aborted/Stopped`.
 */
export const parseProjectionStatus = (serverStatus: string): ProjectionStatus['status'] => {
  if (serverStatus.includes('Faulted')) {
    return 'Faulted'
  }
  return runningStates.has(/^\w*/.exec(serverStatus)![0]) ? 'Running' : 'Stopped'
}

/**
 * Parses a projection position such as `$ce-room: 19` and returns its revision. Returns -1 if the projection has not handled any events.
 */
export const parseLastHandledRevision = ({ position }: Pick<ProjectionDetails, 'position'>): number =>
  Number(/^\$ce-.*: (-?\d+)$/.exec(position)?.[1] ?? -1)

/** Joins the server's multi-line fault report, which starts with the projection's name, into one line. */
export const formatStateReason = ({ status, stateReason }: Pick<ProjectionDetails, 'status' | 'stateReason'>): string | null => {
  const lines = stateReason.split(/\s*\n\s*/).filter(Boolean)
  if (lines.length > 0) {
    return lines.join(' ')
  }
  return status === 'Running' ? null : `the server reports the status ${status}`
}

const pollIntervalMs = 50
const maxPolls = 20

interface ProjectionState extends Pick<ProjectionStatus, 'status' | 'stateReason' | 'eventsProcessed'> {
  /** The revision, in the category stream, of the last event that the projection handled. It is -1 if there is none. */
  readonly lastHandledEntry: number
}

/**
 * Fetches one projection's state by name. Listing all projections is not an option, because one broken projection makes that request fail.
 *
 * @throws StoreUnavailableError
 * @throws ProjectionRequestRejectedError
 */
export const fetchProjectionState = async (admin: ProjectionAdminClient, name: string): Promise<ProjectionState> => {
  try {
    const details = await pollDetails(admin, name)
    return {
      status: parseProjectionStatus(details.status),
      stateReason: formatStateReason(details),
      lastHandledEntry: parseLastHandledRevision(details),
      eventsProcessed: Number(details.eventsProcessedAfterRestart),
    }
  } catch (error) {
    const state = error instanceof ProjectionRequestRejectedError ? statesByRejection[error.reason] : undefined
    if (!state) {
      throw error
    }
    return { ...state, lastHandledEntry: -1, eventsProcessed: 0 }
  }
}

/**
 * Polls until the projection's details are available. The cause of a fault appears only a moment after the projection stops. The details
 * are also unavailable right after the projection starts, for example on a new leader.
 */
const pollDetails = async (admin: ProjectionAdminClient, name: string): Promise<ProjectionDetails> => {
  for (let poll = 0; ; poll += 1) {
    try {
      const details = await admin.status(name)
      if (!details.status.includes('FaultedStopping') || poll === maxPolls) {
        return details
      }
    } catch (error) {
      if (!isProjectionRejection(error, 'Broken') || poll === maxPolls) {
        throw error
      }
    }
    await delay(pollIntervalMs)
  }
}

const statesByRejection: Partial<Record<ProjectionErrorReason, Pick<ProjectionStatus, 'status' | 'stateReason'>>> = {
  NotFound: { status: 'Stopped', stateReason: missingProjectionReason },
  Broken: {
    status: 'Faulted',
    stateReason: 'the source code on the server does not compile. Restart the service to redeploy the projection',
  },
}

const rebuildPollIntervalMs = 100
const maxStallMinutes = 5

/**
 * Waits for as long as a rebuild makes progress.
 * @throws Error if the projection stops or stalls
 */
export const waitForRebuild = async (fetchStatus: () => Promise<ProjectionStatus>, signal: AbortSignal): Promise<void> => {
  let lastPosition: bigint | undefined
  let lastProgressAt = 0
  for (;;) {
    const { name, status, stateReason, caughtUp, position } = await fetchStatus()
    if (status !== 'Running') {
      throw new Error(`Projection ${name} was not rebuilt: ${stateReason}`)
    }
    if (caughtUp) {
      return
    }
    if (position !== lastPosition) {
      lastPosition = position
      lastProgressAt = performance.now()
    } else if (performance.now() - lastProgressAt > maxStallMinutes * 60_000) {
      throw new Error(`Projection ${name} has made no progress for ${maxStallMinutes} minutes. It is still enabled. Check the server's log`)
    }
    await delay(rebuildPollIntervalMs, undefined, { signal })
  }
}
