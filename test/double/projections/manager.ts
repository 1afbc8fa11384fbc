import type { InMemoryLog } from '../log/log.js'
import type { ManagedProjection, ProjectionManager, RejectionReason } from './managed.js'
import type { PersistedProjection } from './records.js'
import { writeCreated, writeInitialized, writePersistedProjection } from './records.js'
import { ProjectionFaultAtPosition, createInitialProgress, startProjection } from './running.js'
import { isSystemProjection } from './system.js'

/** The delay between a commit and the projections processing it, in milliseconds. */
const processingDelayMs = 4

/** @param builtInProjections the system projections, which the manager lists but does not run */
export const createProjectionManager = (log: InMemoryLog, builtInProjections: readonly ManagedProjection[]): ProjectionManager => {
  const projections = new Map(builtInProjections.map((projection) => [projection.name, projection]))
  writeInitialized(log)
  for (const { name } of builtInProjections) {
    writeCreated(log, name)
  }
  let timer: NodeJS.Timeout | undefined

  const markFaulted = (projection: ManagedProjection, error: unknown): void => {
    projection.running = undefined
    projection.status = 'Faulted (Enabled)'
    projection.reason = formatFaultReason(projection.name, error)
  }
  const start = (projection: ManagedProjection): void => {
    projection.reason = ''
    projection.hasCompileError = false
    projection.status = 'Running'
    projection.lastRunVersion = projection.config.version
    if (isSystemProjection(projection.name)) {
      return
    }
    try {
      projection.running = startProjection(log, projection.id, projection.config, projection.progress)
    } catch {
      projection.running = undefined
      projection.hasCompileError = true
    }
    scheduleBatch()
  }
  const processBatch = (): void => {
    timer = undefined
    let hasMoreRecords = false
    for (const projection of projections.values()) {
      try {
        hasMoreRecords = (projection.running?.step() ?? false) || hasMoreRecords
      } catch (error) {
        markFaulted(projection, error)
      }
    }
    if (hasMoreRecords) {
      scheduleBatch(0)
    }
  }
  const scheduleBatch = (delayMs = processingDelayMs): void => void (timer ??= setTimeout(processBatch, delayMs))
  const unsubscribe = log.onCommit(() => scheduleBatch())

  const updateConfig = (projection: ManagedProjection, changes: Partial<PersistedProjection>): void => {
    projection.config = { ...projection.config, ...changes, version: projection.config.version + 1 }
    writePersistedProjection(log, projection.name, projection.config)
  }
  const withProjection = (name: string, action: (projection: ManagedProjection) => RejectionReason | void): RejectionReason | undefined => {
    const projection = projections.get(name)
    return projection ? (action(projection) ?? undefined) : 'NotFound'
  }
  const compiles = ({ id, config }: ManagedProjection): boolean => {
    try {
      startProjection(log, id, config, createInitialProgress())
      return true
    } catch {
      return false
    }
  }
  const stop = (projection: ManagedProjection): void => {
    projection.running = undefined
  }

  return {
    all: projections,
    create: (name, query, emitEnabled) => {
      if (projections.has(name)) {
        return 'Conflict'
      }
      const config: PersistedProjection = {
        query,
        emitEnabled,
        enabled: true,
        deleted: false,
        epoch: -1,
        version: getNextVersion(log, name),
      }
      const id = writeCreated(log, name)
      writePersistedProjection(log, name, config)
      const projection: ManagedProjection = {
        name,
        id,
        config,
        progress: createInitialProgress(),
        status: 'Running',
        reason: '',
        running: undefined,
        lastRunVersion: 0,
        hasCompileError: false,
      }
      projections.set(name, projection)
      start(projection)
      return undefined
    },
    update: (name, query, emitEnabled) =>
      withProjection(name, (projection) => {
        updateConfig(projection, { query, ...(emitEnabled !== undefined && { emitEnabled }) })
        if (projection.config.enabled) {
          start(projection)
        } else {
          projection.reason = ''
          projection.hasCompileError = !compiles(projection)
        }
      }),
    enable: (name) =>
      withProjection(name, (projection) => {
        if (projection.config.enabled && projection.running) {
          return
        }
        updateConfig(projection, { enabled: true })
        start(projection)
      }),
    disable: (name, status) =>
      withProjection(name, (projection) => {
        if (projection.config.enabled) {
          updateConfig(projection, { enabled: false })
        }
        stop(projection)
        projection.status = projection.status.startsWith('Faulted') ? 'Faulted' : status
      }),
    reset: (name) =>
      withProjection(name, (projection) => {
        stop(projection)
        projection.progress = createInitialProgress()
        updateConfig(projection, { epoch: projection.config.version + 1 })
        if (projection.config.enabled) {
          start(projection)
        } else {
          projection.status = 'Stopped'
        }
      }),
    delete: (name) =>
      withProjection(name, (projection) => {
        if (projection.status === 'Running') {
          return 'OperationFailed'
        }
        updateConfig(projection, { enabled: false, deleted: true })
        projections.delete(name)
      }),
    save: () => {
      const snapshots = [...projections.values()].map(({ progress, ...projection }) => ({
        ...projection,
        progress: { ...progress },
      }))
      return () => {
        for (const { name, config, progress } of snapshots) {
          const projection = projections.get(name)!
          stop(projection)
          Object.assign(projection, { config, progress })
          if (config.enabled) {
            start(projection)
          }
        }
      }
    },
    close: () => {
      clearTimeout(timer)
      unsubscribe()
    },
  }
}

const getNextVersion = (log: InMemoryLog, name: string): number => log.stream(`$projections-${name}`).length

const formatFaultReason = (name: string, error: unknown): string => {
  const message = error instanceof Error ? error.message : String(error)
  if (!(error instanceof ProjectionFaultAtPosition) || message.startsWith("'emit'")) {
    return message
  }
  const handler = 'Handler: EventStore.Projections.Core.Services.Interpreted.JintProjectionStateHandler'
  return [
    `The ${name} projection failed to process an event.`,
    handler,
    `Event Position: ${error.position}`,
    '',
    'Message:',
    '',
    message,
  ].join('\r\n')
}
