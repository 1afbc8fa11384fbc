import type { ManagedProjection, ProjectionManager } from './managed.js'
import { createInitialProgress } from './running.js'

const systemProjectionNames = ['$streams', '$stream_by_category', '$by_category', '$by_event_type', '$by_correlation_id']

export const isSystemProjection = (name: string): boolean => systemProjectionNames.includes(name)

/**
 * Returns the system projections, which can be listed, enabled, and disabled. Only `$by_category` produces output, which
 * `log/by-category.ts` writes while that projection is running.
 */
export const createSystemProjections = (isRunning: boolean): ManagedProjection[] =>
  systemProjectionNames.map((name, id) => ({
    name,
    id: id + 1,
    config: { query: '', emitEnabled: true, enabled: isRunning, deleted: false, epoch: -1, version: 0 },
    progress: createInitialProgress(),
    status: isRunning ? 'Running' : 'Stopped',
    reason: '',
    running: undefined,
    lastRunVersion: 0,
    hasCompileError: false,
  }))

export const isByCategoryRunning = (manager: ProjectionManager | undefined): boolean =>
  manager?.all.get('$by_category')?.status === 'Running'
