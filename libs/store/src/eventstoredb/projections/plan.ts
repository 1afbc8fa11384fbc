import type { ProjectionDefinition } from '#store/projections'
import type { ProjectionRecord } from '../client/projection-admin-client.js'

/**
 * Prepends a header with the projection's name and version to its source. The server thus stores the version together with the source,
 * and instances of different releases can agree on what is deployed without talking to each other.
 */
export const addVersionHeader = ({ name, version, source }: ProjectionDefinition): string =>
  `// room-ledger projection ${name}, version ${version}\n${source}`

/** Reads the version from the header of a deployed source. Returns 0 if there is no header, as in a projection written by hand. */
export const parseProjectionVersion = (query: string): number =>
  Number(/^\/\/ room-ledger projection \S+, version (\d+)\n/.exec(query)?.[1] ?? 0)

/** The next action needed to reach a `DeploymentTarget`. `leave` means that there is nothing to do. */
export type DeploymentStep = 'create' | 'disable' | 'update' | 'reset' | 'enable' | 'leave'

export interface DeploymentTarget {
  /** The source with its version header. See `addVersionHeader`. */
  readonly query: string
  readonly version: number
  readonly emits: boolean
}

/**
 * Chooses what to deploy. If the deployed version has the same output, its number is kept. A new number would reset the projection, and
 * direct subscribers would receive every entry again.
 */
export const chooseDeploymentTarget = (records: readonly ProjectionRecord[], definition: ProjectionDefinition): DeploymentTarget => {
  const deployedVersion = parseProjectionVersion(getRecordsSinceCreation(records).at(-1)?.query ?? '')
  const version = definition.equivalentVersions?.includes(deployedVersion) ? deployedVersion : definition.version
  return { query: addVersionHeader({ ...definition, version }), version, emits: definition.emits }
}

/**
 * Plans the next deployment step using only the definitions stored on the server. If one instance crashes between two steps, another
 * instance can therefore continue.
 *
 * A projection needs no further rebuild once it has been created or reset with the target version's source. A newer deployed version is
 * never overwritten, so an old release can safely run alongside a new one.
 *
 * @param records The projection's records, oldest first.
 */
export const planDeploymentStep = (records: readonly ProjectionRecord[], { query, version, emits }: DeploymentTarget): DeploymentStep => {
  const currentRecords = getRecordsSinceCreation(records)
  const latest = currentRecords.at(-1)
  if (!latest) {
    return 'create'
  }
  const deployedVersion = parseProjectionVersion(latest.query)
  // Disable the projection first, so that the new source never runs on the old version's state.
  if (deployedVersion < version && latest.enabled) {
    return 'disable'
  }
  if (deployedVersion <= version && (latest.query !== query || latest.emitEnabled !== emits)) {
    return 'update'
  }
  const firstInEpoch = currentRecords.find(({ epoch }) => epoch === latest.epoch)!
  if (parseProjectionVersion(firstInEpoch.query) !== deployedVersion) {
    return 'reset'
  }
  return latest.enabled ? 'leave' : 'enable'
}

/** Returns only the records since the projection was last created. Earlier records belong to a deleted projection with the same name. */
export const getRecordsSinceCreation = (records: readonly ProjectionRecord[]): readonly ProjectionRecord[] =>
  records.slice(records.findLastIndex(({ deleted }) => deleted) + 1)

/** Counts how many times the projection has started from the beginning of the log since it was created. */
export const countEpochs = (records: readonly ProjectionRecord[]): number =>
  new Set(getRecordsSinceCreation(records).map(({ epoch }) => epoch)).size
