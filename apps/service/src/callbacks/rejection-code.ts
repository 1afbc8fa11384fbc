import { Problem, type ProblemOptions } from '#platform'

/** The kind of a callback's rejection, for a client that has its own texts. */
export type RejectionCode =
  | 'ip-not-allowed'
  | 'wrong-path'
  | 'other-application'
  | 'sign-missing'
  | 'sign-stale'
  | 'sign-old'
  | 'sign-wrong'
  | 'repeated-parameter'
  | 'unreadable-body'
  | 'body-too-large'
  | 'unsupported-encoding'
  | 'unavailable'
  | 'other'

/** The rejection of a callback's sender. Its status does not tell the causes apart. */
export class SenderProblem extends Problem {
  constructor(
    readonly code: RejectionCode,
    options: ProblemOptions,
  ) {
    super(options)
  }
}

const codesByStatus: Readonly<Record<number, RejectionCode>> = {
  400: 'unreadable-body',
  413: 'body-too-large',
  415: 'unsupported-encoding',
}

export const getRejectionCode = (problem: Problem): RejectionCode => {
  if (problem instanceof SenderProblem) {
    return problem.code
  }
  return problem.status >= 500 ? 'unavailable' : (codesByStatus[problem.status] ?? 'other')
}
