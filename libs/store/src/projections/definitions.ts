import { readFileSync } from 'node:fs'

/** A projection's source code, in EventStoreDB's projection language (V1), and the settings needed to deploy it. */
export interface ProjectionDefinition {
  readonly name: string
  /** Increase this when a source change makes the existing output outdated. The projection is then rebuilt from the start of the log. */
  readonly version: number
  /** The earlier versions that emit the same entries. Replacing their source does not rebuild the projection. */
  readonly equivalentVersions?: readonly number[]
  readonly source: string
  /** Whether the source may call `emit`. EventStoreDB calls this setting `emitEnabled`. */
  readonly emits: boolean
}

/** Reads a projection's source file from this directory. The build copies these files unchanged. */
const readSource = (name: string): string => readFileSync(new URL(`./${name}.js`, import.meta.url), 'utf8')

/** Projections cannot import modules, so the shared helper code is prepended to each projection's source. */
const defineProjection = (name: string, version: number, equivalentVersions: readonly number[]): ProjectionDefinition => ({
  name,
  version,
  equivalentVersions,
  source: `${readSource('shared')}\n${readSource(name)}`,
  emits: true,
})

/**
 * The ledger's projections. Increase a version only if the output changes, because direct subscribers then receive every entry again. Any
 * other edit is deployed without a rebuild.
 */
export const projectionDefinitions: readonly ProjectionDefinition[] = [
  defineProjection('room-history', 3, [2]),
  defineProjection('owner-trail', 3, [2]),
]
