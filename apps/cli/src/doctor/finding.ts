import { toSingleLine } from '../run-command.js'

/**
 * The result of a check. `note`: a decision that an operator should take; `skip`: it cannot be checked, and there is nothing to fix here.
 */
export interface DoctorFinding {
  readonly verdict: 'ok' | 'fix' | 'note' | 'skip'
  readonly topic: string
  /** The message; with `fix`, the remedy too. Never holds a secret. */
  readonly message: string
}

export const okFinding = (what: string, says: string): DoctorFinding => ({ verdict: 'ok', topic: what, message: says })
export const fixFinding = (what: string, says: string): DoctorFinding => ({ verdict: 'fix', topic: what, message: says })
export const noteFinding = (what: string, says: string): DoctorFinding => ({ verdict: 'note', topic: what, message: says })
export const skipFinding = (what: string, says: string): DoctorFinding => ({ verdict: 'skip', topic: what, message: says })

export const formatFinding = ({ verdict, topic: what, message: says }: DoctorFinding): string =>
  `${verdict.padEnd(4)}  ${what.padEnd(12)}  ${toSingleLine(says)}\n`
