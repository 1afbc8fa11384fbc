import { getReadModelFilePath } from '#index/projectors'
import { fingerprintCredentials, type Settings } from '#platform/settings'
import { findServiceUrl } from './find-service.js'
import { createErrorFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'
import { isInUse } from './is-in-use.js'

const titles = { directory: 'The room index', tree: 'The Merkle tree' }

interface CheckDetail {
  readonly stuckAt?: { readonly position: string }
  readonly credentialsFingerprint?: string
  readonly problem?: string | null
  readonly confirmedByCallbacks?: boolean
}

/** The results of the service's readiness checks, by name. */
type ReadinessDetails = Readonly<Record<string, CheckDetail>>

/** The body of `/health/ready`. A service that is not ready sends only `errors`, by the name of each failing check. */
interface Readiness {
  readonly details?: ReadinessDetails
  readonly errors?: Readonly<Record<string, readonly string[]>>
}

const failingStoreAdvice =
  'cannot use its store. Do not stop it or restore a backup before you have read its log, because a deleted or replaced file can be rescued only while it runs. See docs/how-to/repair-a-damaged-store.md'

/** Returns undefined if no service is using `DATA_DIR`. */
const findReadinessUrl = (settings: Settings): string | undefined =>
  isInUse(getReadModelFilePath(settings.dataDir, 'directory')) ? `${findServiceUrl(settings)}/health/ready` : undefined

const fetchReadiness = (url: string): Promise<Readiness | undefined> =>
  fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(10_000) })
    .then((response) => response.json() as Promise<Readiness>)
    .catch(() => undefined)

/** True if the callbacks of the running service agree with this machine's clock. */
export const isClockConfirmedByCallbacks = async (settings: Settings): Promise<boolean> => {
  const url = findReadinessUrl(settings)
  return url !== undefined && (await fetchReadiness(url))?.details?.['clock']?.confirmedByCallbacks === true
}

/** Checks what only the running service knows. Returns no findings if no service is using `DATA_DIR`. */
export const checkRunningService = async (settings: Settings, inSandbox: boolean): Promise<readonly DoctorFinding[]> => {
  const { eventStore, live } = settings
  const url = findReadinessUrl(settings)
  if (url === undefined) {
    return []
  }
  const readiness = await fetchReadiness(url)
  if (eventStore.kind === 'sqlite' && readiness?.errors?.['store']) {
    return [createErrorFinding('service', failingStoreAdvice)]
  }
  const details = readiness?.details
  if (!details) {
    return [createSkippedFinding('read models', `not checked, because no service is ready at ${url}`)]
  }
  return [...checkReadModels(details), ...checkServiceClock(details), ...(inSandbox ? [] : [compareCredentials(details, live)])]
}

/** The service also learns the vendor's time from callbacks, and from the built-in sandbox. */
const checkServiceClock = (details: ReadinessDetails): readonly DoctorFinding[] => {
  const problem = details['clock']?.problem
  return problem ? [createErrorFinding('service', `its clock ${problem}`)] : []
}

const compareCredentials = (details: ReadinessDetails, live: Settings['live']): DoctorFinding => {
  const fingerprint = details['vendor']?.credentialsFingerprint
  if (fingerprint === undefined) {
    return createSkippedFinding('service', 'its credentials were not compared, because it is an older version or is waiting for the vendor')
  }
  return fingerprint === fingerprintCredentials(live)
    ? createOkFinding('service', 'runs with the vendor credentials and callback secrets of these settings')
    : createErrorFinding(
        'service',
        'the running service has other vendor credentials or callback secrets than these settings, such as LIVE_SECRET_KEY. Restart it to apply the settings',
      )
}

const checkReadModels = (details: ReadinessDetails): readonly DoctorFinding[] => {
  const findings = Object.entries(titles).flatMap(([name, title]) => {
    const { stuckAt } = details[name] ?? {}
    if (!stuckAt) {
      return []
    }
    return [
      createErrorFinding('read models', `${title} is stuck at position ${stuckAt.position}. The service log has the stream and the cause`),
    ]
  })
  return findings.length > 0 ? findings : [createOkFinding('read models', 'the room index and the Merkle tree follow the log')]
}
