import { describeStreamProblem, type StreamProblemKind } from '#index'
import { projectionStreamPrefixes } from '#ledger'
import { isExpiringStream, isLedgerStream, ledgerStreams, stateStreams } from '#ledger/open'
import { currentSchemaVersion, onAirStreamPrefix, roomStreamPrefix } from '#room'
import type { EventStore } from '#store'
import { runWithTerminalProgress, type ProgressCallback } from '../common/progress.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

/** The time limit for reading the ledger's events, so that `doctor` also finishes on a large ledger. */
const scanTimeoutMs = 15_000
const maxFindings = 50
const roomPrefixes = [roomStreamPrefix, onAirStreamPrefix]
const isPerRoomStream = (stream: string): boolean => roomPrefixes.some((prefix) => stream.startsWith(prefix))

/** The kinds of stream problems that cannot be repaired. */
const permanentProblems: readonly StreamProblemKind[] = ['foreign-events', 'hard-deleted', 'truncated']

/** Finds the ledger's streams and projection output streams that another program has modified. */
export const checkStreams = async (store: EventStore): Promise<readonly DoctorFinding[]> => {
  const { findings, deletedStreams, isComplete } = await runWithTerminalProgress('Checking streams', undefined, (advance) =>
    scanEvents(store, advance),
  )
  const configuredStreams = (await store.listConfiguredStreams(ledgerStreams)).filter(
    (stream) => isLedgerStream(stream) && !isExpiringStream(stream),
  )
  for (const stream of new Set([...deletedStreams, ...configuredStreams])) {
    const restriction = (await store.inspectStream(stream)).restriction
    if (restriction) {
      findings.push(toFinding(stream, restriction))
    }
  }
  findings.push(...(await checkOutputStreams(store)))

  const shownFindings = findings.toSorted((a, b) => Number(b.verdict === 'fix') - Number(a.verdict === 'fix')).slice(0, maxFindings)
  if (findings.length > maxFindings) {
    shownFindings.push(createNoteFinding('streams', `${findings.length - maxFindings} more streams are affected`))
  }
  if (!isComplete) {
    return [...shownFindings, createNoteFinding('streams', 'only the oldest events were checked. GET /v1/status covers all of them')]
  }
  return shownFindings
}

const toFinding = (stream: string, kind: StreamProblemKind, reason?: string): DoctorFinding => {
  const endangersState = stateStreams.includes(stream) && kind !== 'foreign-events'
  const createFinding = permanentProblems.includes(kind) && !endangersState ? createNoteFinding : createErrorFinding
  return createFinding('streams', describeStreamProblem(stream, kind, reason))
}

const scanEvents = async (store: EventStore, advance: ProgressCallback) => {
  const findings = new Map<string, DoctorFinding>()
  const deletedStreams = new Set<string>()
  let isComplete = false
  for await (const batch of store.raw.follow({ prefixes: ledgerStreams, signal: AbortSignal.timeout(scanTimeoutMs) })) {
    for (const { stream, position, foreign, metadata } of batch.events) {
      if (foreign !== undefined) {
        findings.set(`foreign ${stream}`, toFinding(stream, 'foreign-events', `position ${position}: ${foreign}`))
      } else if (isPerRoomStream(stream) && Number(metadata['schema']) > currentSchemaVersion) {
        findings.set(
          `newer ${stream}`,
          toFinding(stream, 'unreadable', `position ${position}: a newer release wrote it. Upgrade Room Ledger`),
        )
      }
    }
    advance(batch.events.length)
    batch.deleted?.filter(isLedgerStream).forEach((stream) => deletedStreams.add(stream))
    if (batch.caughtUp) {
      isComplete = true
      break
    }
  }
  return { findings: [...findings.values()], deletedStreams, isComplete }
}

const checkOutputStreams = async (store: EventStore): Promise<readonly DoctorFinding[]> => {
  const findings: DoctorFinding[] = []
  for (const stream of await store.listConfiguredStreams(projectionStreamPrefixes, { ignoreProjectionSettings: true })) {
    const restriction = (await store.inspectStream(stream)).restriction
    // Two restrictions are normal for a projection's output streams: a rebuild truncates them, and only the server may write to them.
    if (restriction && restriction !== 'truncated' && restriction !== 'read-only') {
      const remedy = 'remove any limit or ACL, then run room-ledger projections rebuild for its projection'
      findings.push(createErrorFinding('projections', `The output stream ${stream} is ${restriction}: ${remedy}`))
    }
  }
  return findings
}
