import { countEpochs, getRecordsSinceCreation, parseProjectionVersion } from './plan.js'
import type { ProjectionAdminClient } from './admin-client.js'

/** Milliseconds after which another instance may have begun a new epoch. */
const trustedFor = 200

/** The server's records of our projections, read again only now and then. */
export const createDeploymentCache = (server: ProjectionAdminClient, names: readonly string[]) => {
  const load = async (name: string) => {
    const [records, id] = await Promise.all([server.records(name), server.idOf(name)])
    const last = getRecordsSinceCreation(records).at(-1)
    return last && { id, epoch: last.epoch, epochs: countEpochs(records), version: parseProjectionVersion(last.query) }
  }
  const known = new Map<string, { readonly at: number; readonly deployed: ReturnType<typeof load> }>()

  /** @returns undefined for one that is not deployed; `epochs` counts them, this one included */
  const find = (name: string): ReturnType<typeof load> => {
    const found = known.get(name)
    if (found && performance.now() - found.at < trustedFor) {
      return found.deployed
    }
    const deployed = load(name)
    known.set(name, { at: performance.now(), deployed })
    deployed.catch(() => known.delete(name))
    return deployed
  }

  return {
    find,
    /** Something was changed just now. */
    forget: (): void => known.clear(),
    /** Epoch of the projection with that number; undefined where it is not one of ours. */
    epochOf: async (projectionId: number): Promise<number | undefined> => {
      const all = await Promise.all(names.map(find))
      return all.find((deployed) => deployed?.id === projectionId)?.epoch
    },
  }
}
