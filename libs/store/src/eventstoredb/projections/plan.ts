import type { ProjectionDefinition } from '#store/projections'

/**
 * The text as it is sent: a first line says whose it is and which version. So the server itself remembers what is
 * deployed, in one piece with the text, and instances of several releases agree without a word to each other.
 */
export const toDeployedSource = ({ name, version, source }: ProjectionDefinition): string =>
  `// room-ledger projection ${name}, version ${version}\n${source}`

/** The version that a text at the server declares; 0 for one that declares none, as one written by hand. */
export const parseProjectionVersion = (text: string): number =>
  Number(/^\/\/ room-ledger projection \S+, version (\d+)\n/.exec(text)?.[1] ?? 0)

/** One state of a projection as the server wrote it down (`$ProjectionUpdated` in `$projections-{name}`). */
export interface ProjectionRecord {
  readonly query: string
  /** Changes with each reset. -1 before the first one. */
  readonly epoch: number
  readonly enabled: boolean
  readonly emitEnabled: boolean
  readonly deleted: boolean
}

/** The next step towards the wanted projection. */
export type DeploymentStep = 'create' | 'disable' | 'update' | 'reset' | 'enable' | 'leave'

export interface DeploymentTarget {
  readonly query: string
  readonly version: number
  readonly emits: boolean
}

/**
 * Decides by what the server itself wrote down, and by nothing that an instance remembers: one that dies between two steps
 * leaves behind what says where the next one goes on. A version counts as rebuilt once an epoch began with its text; a
 * newer version than ours is left alone, so an old release beside a new one does no harm.
 *
 * @param records oldest first
 */
export const planDeploymentStep = (
  records: readonly ProjectionRecord[],
  { query: text, version, emits }: DeploymentTarget,
): DeploymentStep => {
  const current = getRecordsSinceCreation(records)
  const last = current.at(-1)
  if (!last) {
    return 'create'
  }
  const deployed = parseProjectionVersion(last.query)
  // The new text never runs on the state of the old one.
  if (deployed < version && last.enabled) {
    return 'disable'
  }
  if (deployed <= version && (last.query !== text || last.emitEnabled !== emits)) {
    return 'update'
  }
  const firstOfEpoch = current.find(({ epoch }) => epoch === last.epoch)!
  if (parseProjectionVersion(firstOfEpoch.query) !== deployed) {
    return 'reset'
  }
  return last.enabled ? 'leave' : 'enable'
}

/** The records since it was last created. */
export const getRecordsSinceCreation = (records: readonly ProjectionRecord[]): readonly ProjectionRecord[] =>
  records.slice(records.findLastIndex(({ deleted }) => deleted) + 1)

/** How often it began from the beginning since it was created. */
export const countEpochs = (records: readonly ProjectionRecord[]): number =>
  new Set(getRecordsSinceCreation(records).map(({ epoch }) => epoch)).size
