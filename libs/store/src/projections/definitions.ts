import { readFileSync } from 'node:fs'

/** A projection's source code, in EventStoreDB's projection language (V1), and the settings needed to deploy it. */
export interface ProjectionDefinition {
  readonly name: string
  /** Increase this when a source change makes the existing output outdated. The projection is then rebuilt from the start of the log. */
  readonly version: number
  readonly source: string
  /** Whether the source may call `emit`. EventStoreDB calls this setting `emitEnabled`. */
  readonly emits: boolean
}

/** Reads a projection's source file from this directory. The build copies these files unchanged. */
const readSource = (name: string): string => readFileSync(new URL(`./${name}.js`, import.meta.url), 'utf8')

/** Projections cannot import modules, so the shared helper code is prepended to each projection's source. */
const defineProjection = (name: string, version: number): ProjectionDefinition => ({
  name,
  version,
  source: `${readSource('shared')}\n${readSource(name)}`,
  emits: true,
})

/**
 * The ledger's projections. Increase a projection's version whenever its output changes, so that the old entries are replaced.
 *
 * Once a version is released, avoid cosmetic edits to its `.js` files, even to comments. At startup, each instance compares its source with
 * the server's byte for byte, and redeploys if the sources differ at the same version. Two releases that share a server would then
 * overwrite each other's source at every start.
 */
export const projectionDefinitions: readonly ProjectionDefinition[] = [
  defineProjection('room-history', 3),
  defineProjection('owner-trail', 3),
]
