import { linkByCategory } from './log/by-category.js'
import type { InMemoryLog } from './log/log.js'
import { createLog } from './log/log.js'
import type { ProjectionManager } from './projections/managed.js'
import { createProjectionManager } from './projections/manager.js'
import { isByCategoryRunning, createSystemProjections } from './projections/system.js'

/** `all` runs projections. `standard-stopped` lists the system projections but leaves them stopped. `none` disables the projections API. */
export type ProjectionsMode = 'all' | 'standard-stopped' | 'none'

/** The state that all doubles in a cluster share: the log and its projections. */
export interface Backend {
  readonly log: InMemoryLog
  readonly manager: ProjectionManager | undefined
  close(): void
}

export const createBackend = (mode: ProjectionsMode = 'all'): Backend => {
  const log = createLog()
  const manager = mode === 'none' ? undefined : createProjectionManager(log, createSystemProjections(mode === 'all'))
  const stopLinking = linkByCategory(
    log,
    () => isByCategoryRunning(manager),
    (position) => {
      manager!.all.get('$by_category')!.progress.position = `C:${position}/P:${position}`
    },
  )
  return {
    log,
    manager,
    close: () => {
      stopLinking()
      manager?.close()
    },
  }
}
