import type { InMemoryLog } from '../log/log.js'
import type { ManagedProjection, ProjectionManager, RejectionReason } from './managed.js'
import type { PersistedProjection } from './records.js'
import { writeCreated, writeInitialized, writePersistedProjection } from './records.js'
import { ProjectionFaultAtPosition, createInitialProgress, startProjection } from './running.js'
import { isSystemProjection } from './system.js'

/** The delay between a commit and the projections processing it, in milliseconds. */
const lag = 4

/** @param own the system projections, which the manager lists but does not run */
export const createProjectionManager = (log: InMemoryLog, own: readonly ManagedProjection[]): ProjectionManager => {
  const all = new Map(own.map((managed) => [managed.name, managed]))
  writeInitialized(log)
  for (const { name } of own) {
    writeCreated(log, name)
  }
  let timer: NodeJS.Timeout | undefined

  const fail = (managed: ManagedProjection, error: unknown): void => {
    managed.running = undefined
    managed.status = 'Faulted (Enabled)'
    managed.reason = reasonOf(managed.name, error)
  }
  const begin = (managed: ManagedProjection): void => {
    managed.reason = ''
    managed.broken = false
    managed.status = 'Running'
    managed.ranAs = managed.kept.version
    if (isSystemProjection(managed.name)) {
      return
    }
    try {
      managed.running = startProjection(log, managed.name, managed.id, managed.kept, managed.progress)
    } catch {
      managed.running = undefined
      managed.broken = true
    }
    soon()
  }
  const work = (): void => {
    timer = undefined
    let more = false
    for (const managed of all.values()) {
      try {
        more = (managed.running?.step() ?? false) || more
      } catch (error) {
        fail(managed, error)
      }
    }
    if (more) {
      soon(0)
    }
  }
  const soon = (ms = lag): void => void (timer ??= setTimeout(work, ms))
  const endFollowing = log.onCommit(() => soon())

  const change = (managed: ManagedProjection, kept: Partial<PersistedProjection>): void => {
    managed.kept = { ...managed.kept, ...kept, version: managed.kept.version + 1 }
    writePersistedProjection(log, managed.name, managed.kept)
  }
  const of = (name: string, action: (managed: ManagedProjection) => RejectionReason | void): RejectionReason | undefined => {
    const managed = all.get(name)
    return managed ? (action(managed) ?? undefined) : 'NotFound'
  }
  const compiles = ({ name, id, kept }: ManagedProjection): boolean => {
    try {
      startProjection(log, name, id, kept, createInitialProgress())
      return true
    } catch {
      return false
    }
  }
  const stop = (managed: ManagedProjection): void => {
    managed.running = undefined
  }

  return {
    all,
    create: (name, query, emitEnabled) => {
      if (all.has(name)) {
        return 'Conflict'
      }
      const kept: PersistedProjection = { query, emitEnabled, enabled: true, deleted: false, epoch: -1, version: versionAfter(log, name) }
      const id = writeCreated(log, name)
      writePersistedProjection(log, name, kept)
      const managed: ManagedProjection = {
        name,
        id,
        kept,
        progress: createInitialProgress(),
        status: 'Running',
        reason: '',
        running: undefined,
        ranAs: 0,
        broken: false,
      }
      all.set(name, managed)
      begin(managed)
      return undefined
    },
    update: (name, query, emitEnabled) =>
      of(name, (managed) => {
        change(managed, { query, ...(emitEnabled !== undefined && { emitEnabled }) })
        if (managed.kept.enabled) {
          begin(managed)
        } else {
          managed.reason = ''
          managed.broken = !compiles(managed)
        }
      }),
    enable: (name) =>
      of(name, (managed) => {
        if (managed.kept.enabled && managed.running) {
          return
        }
        change(managed, { enabled: true })
        begin(managed)
      }),
    disable: (name, how) =>
      of(name, (managed) => {
        if (managed.kept.enabled) {
          change(managed, { enabled: false })
        }
        stop(managed)
        managed.status = managed.status.startsWith('Faulted') ? 'Faulted' : how
      }),
    reset: (name) =>
      of(name, (managed) => {
        stop(managed)
        managed.progress = createInitialProgress()
        change(managed, { epoch: managed.kept.version + 1 })
        if (managed.kept.enabled) {
          begin(managed)
        } else {
          managed.status = 'Stopped'
        }
      }),
    delete: (name) =>
      of(name, (managed) => {
        if (managed.status === 'Running') {
          return 'OperationFailed'
        }
        change(managed, { enabled: false, deleted: true })
        all.delete(name)
      }),
    save: () => {
      const copies = [...all.values()].map(({ progress, ...managed }) => ({
        ...managed,
        progress: { ...progress, partitions: new Map(progress.partitions) },
      }))
      return () => {
        for (const { name, kept, progress } of copies) {
          const managed = all.get(name)!
          stop(managed)
          Object.assign(managed, { kept, progress })
          if (kept.enabled) {
            begin(managed)
          }
        }
      }
    },
    close: () => {
      clearTimeout(timer)
      endFollowing()
    },
  }
}

const versionAfter = (log: InMemoryLog, name: string): number => log.stream(`$projections-${name}`).length

const reasonOf = (name: string, error: unknown): string => {
  const message = error instanceof Error ? error.message.replace(/ \(event \d+@.*\)$/s, '') : String(error)
  if (!(error instanceof ProjectionFaultAtPosition) || message.startsWith("'emit'")) {
    return message
  }
  const handler = 'Handler: EventStore.Projections.Core.Services.Interpreted.JintProjectionStateHandler'
  return [
    `The ${name} projection failed to process an event.`,
    handler,
    `Event Position: ${error.place}`,
    '',
    'Message:',
    '',
    message,
  ].join('\r\n')
}
