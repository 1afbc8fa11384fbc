// A resolution vouches for data, such as an import, that a restore may lose. It is therefore listed instead of carried over.
import type { GapSpan, TimeSpan } from '#room'
import type { RecordedEvent } from '#store'
import { accessLogStream, coverageStream } from '../common/streams.js'
import type { StoredResolution } from '../coverage/coverage-log.js'
import { isEntryOf, statementRoutes, type StatementEntry } from '../coverage/statements.js'

export interface LostResolution extends TimeSpan {
  readonly gaps: readonly GapSpan[]
  readonly reason: string | undefined
}

/** A reopening only adds doubt, so it is carried over. */
const isResolution = ({ stream, data }: RecordedEvent): boolean =>
  stream === coverageStream && data['cause'] === 'resolved' && !('reopenedGaps' in data)

const isResolutionEntry = ({ stream, data }: RecordedEvent): boolean =>
  stream === accessLogStream && data['route'] === statementRoutes.resolved

/** Takes the resolutions and their access log entries out of the decisions that a backup lacks. */
export const separateResolutions = (
  events: readonly RecordedEvent[],
): { readonly decisions: readonly RecordedEvent[]; readonly lostResolutions: readonly LostResolution[] } => {
  const entries = events.filter(isResolutionEntry)
  const lostResolutions = events.filter(isResolution).map(({ data, position }) => {
    const { from, to, gaps = [] } = data as StoredResolution
    const entry = entries.findLast((event) => event.position < position && isEntryOf(event, { kind: 'resolved', from, to }))
    return { from, to, gaps, reason: (entry?.data as StatementEntry | undefined)?.query['reason'] }
  })
  return { decisions: events.filter((event) => !isResolution(event) && !isResolutionEntry(event)), lostResolutions }
}
