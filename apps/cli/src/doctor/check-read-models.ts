import { existsSync } from 'node:fs'
import { getReadModelFilePath } from '#index/derived'
import { getLocalUrl, type Settings } from '#platform/settings'
import { isSqliteBusyError, lockSqliteFile } from '#store/sqlite-file'
import { createErrorFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

const titles = { directory: 'The room index', tree: 'The Merkle tree' }

interface Readiness {
  readonly details?: Readonly<Record<string, { readonly stuckAt?: { readonly stream: string | null; readonly position: string } }>>
}

/** Asks the running service whether any read model has stopped updating. Returns no findings if no service is using `DATA_DIR`. */
export const checkReadModels = async ({
  dataDir,
  host,
  port,
}: Pick<Settings, 'dataDir' | 'host' | 'port'>): Promise<readonly DoctorFinding[]> => {
  if (!isInUse(getReadModelFilePath(dataDir, 'directory'))) {
    return []
  }
  const url = `${getLocalUrl(host, port)}/health/ready`
  const readiness = (await fetch(url, { redirect: 'manual', signal: AbortSignal.timeout(10_000) })
    .then((response) => response.json())
    .catch(() => undefined)) as Readiness | undefined
  const details = readiness?.details
  if (!details) {
    return [createSkippedFinding('read models', `not checked, because no service is ready at ${url}`)]
  }
  const findings = Object.entries(titles).flatMap(([name, title]) => {
    const { stuckAt } = details[name] ?? {}
    if (!stuckAt) {
      return []
    }
    const location = `position ${stuckAt.position}${stuckAt.stream === null ? '' : `, in stream ${stuckAt.stream}`}`
    return [createErrorFinding('read models', `${title} is stuck at ${location}. The service log has the cause`)]
  })
  return findings.length > 0 ? findings : [createOkFinding('read models', 'the room index and the Merkle tree follow the log')]
}

const isInUse = (file: string): boolean => {
  if (!existsSync(`${file}-lock`)) {
    return false
  }
  try {
    lockSqliteFile(file)[Symbol.dispose]()
    return false
  } catch (error) {
    return isSqliteBusyError(error)
  }
}
