import { useQuery } from '@tanstack/react-query'
import { apiClient } from '../api/client.js'

/** Explains why the service has stopped signing checkpoints and how to fix it. The text is always in English. */
export interface SigningProblem {
  readonly isAfterRestore: boolean
  readonly problem: string
  readonly remedy: string
}

export type ReadinessState = 'ready' | 'notReady' | 'held' | 'signingStopped' | 'callbacksMissing' | 'forwardingDelayed' | 'webhooksFailing'

const fetchReadiness = async (): Promise<{ readonly state: ReadinessState; readonly signingProblem?: SigningProblem }> => {
  const { data } = await apiClient.GET('/health/ready')
  if (!data) {
    return { state: 'notReady' }
  }
  const audit: Readonly<Record<string, unknown>> = data.details['audit'] ?? {}
  const { signing, problem, remedy } = audit
  // The other reasons for not signing are temporary and need no action.
  if (signing === 'inconsistent' || signing === 'key-replaced') {
    return {
      state: 'signingStopped',
      signingProblem: { isAfterRestore: signing === 'inconsistent', problem: String(problem), remedy: String(remedy) },
    }
  }
  if (data.drift === 'held') {
    return { state: 'held' }
  }
  if (data.details['callbacks']?.['isOutage'] === true) {
    return { state: 'callbacksMissing' }
  }
  if (Number(data.details['forwards']?.['behind']) > 0) {
    return { state: 'forwardingDelayed' }
  }
  if (['vendor', 'clock', 'projections'].some((name) => data.details[name]?.['reachable'] === false)) {
    return { state: 'held' }
  }
  return { state: data.details['deliveries']?.['reachable'] === false ? 'webhooksFailing' : 'ready' }
}

/** Polls the service's readiness endpoint, which requires no scope. Returns the most severe problem, or `ready` if there is none. */
export const useReadiness = () => useQuery({ queryKey: ['health'], queryFn: fetchReadiness, refetchInterval: 15_000 }).data
