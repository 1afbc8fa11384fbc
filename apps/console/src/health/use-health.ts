import { api } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { useProblems } from './problems.js'
import { useReadiness, type ReadinessState } from './readiness.js'

/**
 * The one source of health for the top bar, the overview, and the Health page. The service decides what needs action, so every role gets
 * the same verdict. Only an administrator gets `status` and `problems`.
 */
export const useHealth = (refetchInterval = 15_000) => {
  const isAdmin = useHasScope()('admin')
  const readiness = useReadiness()?.state
  const status = api.useQuery('get', '/v1/status', {}, { enabled: isAdmin, refetchInterval })
  const summary = api.useQuery('get', '/v1/status/summary', {}, { enabled: !isAdmin, refetchInterval })
  const problems = useProblems(isAdmin ? status.data : undefined)

  const judge = (): ReadinessState | 'checking' => {
    if (readiness !== undefined && readiness !== 'ready') {
      return readiness
    }
    if (problems.some(({ isFatal }) => isFatal)) {
      return 'notReady'
    }
    if (isAdmin ? problems.length > 0 : summary.data?.needsAction) {
      return 'held'
    }
    // After a failed request, the last verdict may be outdated.
    return readiness !== undefined && (isAdmin ? status : summary).isSuccess ? 'ready' : 'checking'
  }
  return { state: judge(), status, problems }
}
