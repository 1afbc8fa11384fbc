import { countEpochs, getRecordsSinceCreation, parseProjectionVersion } from './plan.js'
import type { ProjectionAdminClient } from '../client/projection-admin-client.js'

/** Entries expire quickly, because another instance may reset a projection at any time. */
const cacheTtlMs = 200

interface DeployedProjection {
  /** The server's numeric ID of the projection. */
  readonly id: number | undefined
  /** The server's identifier for the projection's current epoch. Each reset starts a new epoch. */
  readonly epoch: number
  /** How many times the projection has started from the beginning of the log, including the current run. */
  readonly epochCount: number
  readonly version: number
}

/** Caches the server-assigned ID and current epoch of each deployed projection. */
export const createDeploymentCache = (admin: ProjectionAdminClient, names: readonly string[]) => {
  const load = async (name: string): Promise<DeployedProjection | undefined> => {
    const [records, id] = await Promise.all([admin.records(name), admin.findId(name)])
    const latest = getRecordsSinceCreation(records).at(-1)
    return latest && { id, epoch: latest.epoch, epochCount: countEpochs(records), version: parseProjectionVersion(latest.query) }
  }
  const cache = new Map<string, { readonly loadedAt: number; readonly deployment: Promise<DeployedProjection | undefined> }>()

  /** Returns undefined if the projection is not deployed. */
  const find = (name: string): Promise<DeployedProjection | undefined> => {
    const cached = cache.get(name)
    if (cached && performance.now() - cached.loadedAt < cacheTtlMs) {
      return cached.deployment
    }
    const deployment = load(name)
    cache.set(name, { loadedAt: performance.now(), deployment })
    deployment.catch(() => cache.delete(name))
    return deployment
  }

  return {
    find,
    /** Clears the cache. Call this after changing a projection. */
    clear: (): void => cache.clear(),
    /** Returns the current epoch of a projection, or undefined if the ID does not belong to one of the ledger's projections. */
    getEpoch: async (projectionId: number): Promise<number | undefined> => {
      const deployments = await Promise.all(names.map(find))
      return deployments.find((deployment) => deployment?.id === projectionId)?.epoch
    },
  }
}
