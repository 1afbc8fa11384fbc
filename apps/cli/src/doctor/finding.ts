import { toSingleLine } from '../common/run-command.js'

/** The result of one diagnostic check. The verdict is `fix` for an error, `note` for advice, and `skip` if the check could not run. */
export interface DoctorFinding {
  readonly verdict: 'ok' | 'fix' | 'note' | 'skip'
  readonly topic: string
  /** The text to display. For an error, it also explains how to fix the problem. It never contains a secret. */
  readonly message: string
}

export const createOkFinding = (topic: string, message: string): DoctorFinding => ({ verdict: 'ok', topic, message })
export const createErrorFinding = (topic: string, message: string): DoctorFinding => ({ verdict: 'fix', topic, message })
export const createNoteFinding = (topic: string, message: string): DoctorFinding => ({ verdict: 'note', topic, message })
export const createSkippedFinding = (topic: string, message: string): DoctorFinding => ({ verdict: 'skip', topic, message })

export const formatFinding = ({ verdict, topic, message }: DoctorFinding): string =>
  `${verdict.padEnd(4)}  ${topic.padEnd(12)}  ${toSingleLine(message)}\n`
