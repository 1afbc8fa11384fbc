import { setTimeout as delay } from 'node:timers/promises'
import type { ProjectionDetails } from '@eventstore/db-client'
import type { ProjectionStatus } from '#store/projections'
import { isProjectionRejection, ProjectionRequestRejected, type ProjectionErrorReason } from './errors.js'
import type { ProjectionAdminClient } from './admin-client.js'

/** On its way to running: it was not stopped, and will be there in a moment. */
const starting = new Set(['Running', 'Creating', 'Loading', 'Loaded', 'Preparing', 'Prepared', 'Starting'])

/**
 * The server gives two states in one text, such as `Faulted (Enabled)` or `Aborted/Stopped`: the projection's, and that of
 * its processing.
 */
export const parseProjectionStatus = (text: string): ProjectionStatus['status'] => {
  if (text.includes('Faulted')) {
    return 'Faulted'
  }
  return starting.has(/^\w*/.exec(text)![0]) ? 'Running' : 'Stopped'
}

/** Number of the last entry of a category's stream that was handled, out of `$ce-room: 19`; -1 before the first one. */
export const parseLastHandledEntry = ({ position }: Pick<ProjectionDetails, 'position'>): number =>
  Number(/^\$ce-.*: (-?\d+)$/.exec(position)?.[1] ?? -1)

/** One line out of the server's report of a fault, which spreads over several and begins with the projection's name. */
export const formatStateReason = ({ status, stateReason }: Pick<ProjectionDetails, 'status' | 'stateReason'>): string | null => {
  const lines = stateReason.split(/\s*\n\s*/).filter(Boolean)
  return lines.join(' ') || (status === 'Running' ? null : `the server says: ${status}`)
}

/** Milliseconds between two polls of a projection that the server cannot describe yet. */
const pollEvery = 50
const maxPolls = 20

/**
 * The state of one projection, asked for by its name: one broken text is enough for the server to fail at listing all of them.
 *
 * @returns also `handled`, the number of the last entry of its category that was handled; -1 before the first one
 * @throws StoreUnavailable
 * @throws ProjectionsRefused
 */
export const fetchProjectionState = async (server: ProjectionAdminClient, name: string) => {
  try {
    const details = await pollDetails(server, name)
    return {
      status: parseProjectionStatus(details.status),
      stateReason: formatStateReason(details),
      handled: parseLastHandledEntry(details),
      eventsProcessed: Number(details.eventsProcessedAfterRestart),
    }
  } catch (error) {
    const answer = error instanceof ProjectionRequestRejected ? error.reason : undefined
    const known = answer && withoutDetails[answer]
    if (!known) {
      throw error
    }
    return { ...known, handled: -1, eventsProcessed: 0 }
  }
}

/** Polls: a projection reports its fault a moment after it stops, and nothing at first after a start, as by a new leader. */
const pollDetails = async (server: ProjectionAdminClient, name: string): Promise<ProjectionDetails> => {
  for (let poll = 0; ; poll += 1) {
    try {
      const details = await server.status(name)
      if (!details.status.includes('FaultedStopping') || poll === maxPolls) {
        return details
      }
    } catch (error) {
      if (!isProjectionRejection(error, 'Broken') || poll === maxPolls) {
        throw error
      }
    }
    await delay(pollEvery)
  }
}

const withoutDetails: Partial<Record<ProjectionErrorReason, Pick<ProjectionStatus, 'status' | 'stateReason'>>> = {
  NotFound: { status: 'Stopped', stateReason: 'it is not deployed' },
  Broken: {
    status: 'Faulted',
    stateReason: 'the server cannot describe it: the text that it holds does not compile. Start the service again, it deploys its own',
  },
}
