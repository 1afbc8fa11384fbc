import type { MessagePort } from 'node:worker_threads'
import type { DestinationStream } from 'pino'
import type { EventLog, RewriteSummary, OutdatedStreams } from '#store'
import type { ProjectorStatus, Projector } from './projector.js'
import { getErrorMessage } from './error-message.js'

/** A request from the main thread. `hurry` makes all projectors read new events now. `close` stops them and closes their store. */
export type ProjectorRequest =
  | { readonly name: string; readonly method: 'start' | 'stop' | 'rebuild' | 'compact' | 'rewrite'; readonly change?: RewriteSummary }
  | { readonly name: string; readonly method: 'readToEnd'; readonly timeoutMs: number }
  | { readonly method: 'hurry' | 'close' }
  | { readonly method: 'run'; readonly task: string; readonly input: unknown }

export type ProjectorThreadMessage =
  /** The response to a request. The response with ID 0 reports whether the projectors were opened. */
  | { readonly id: number; readonly result?: unknown; readonly error?: Pick<Error, 'name' | 'message' | 'stack'> }
  | { readonly name: string; readonly status: ProjectorStatus }
  /** An invalidation in the thread, which also applies to the main thread's caches. */
  | { readonly outdated: OutdatedStreams }
  /** A JSON line from the thread's logger. */
  | { readonly logLine: string }

/**
 * Opens the projectors in the worker thread.
 * @param logDestination The destination for the thread's logger. It passes each line to the main thread's logger.
 * @param onStatusChange Must be called whenever a projector's status changes.
 */
export type ProjectorHostFactory = (logDestination: DestinationStream, onStatusChange: (name: string) => void) => Promise<ProjectorHost>

interface ProjectorHost {
  readonly projectors: Readonly<Record<string, Projector>>
  /** The store that the projectors read from. */
  readonly store: Pick<EventLog, 'invalidation' | 'close'>
  /** Runs other work that reads the store, and that would be too slow for the main thread. */
  readonly runTask?: (task: string, input: unknown) => Promise<unknown>
}

const toCloneable = (error: unknown): Pick<Error, 'name' | 'message' | 'stack'> =>
  error instanceof Error
    ? { name: error.name, message: error.message, stack: error.stack ?? '' }
    : { name: '', message: getErrorMessage(error) }

/** The worker side of `startProjectorThread`. Opens the projectors and handles the requests that arrive on the port. */
export const serveProjectors = (port: MessagePort, open: ProjectorHostFactory): void => {
  const send = (message: ProjectorThreadMessage): void => port.postMessage(message)
  const respond = (id: number, work: Promise<unknown>) =>
    work.then(
      (result) => send({ id, result }),
      (error: unknown) => send({ id, error: toCloneable(error) }),
    )
  let host: ProjectorHost
  const onStatusChange = (name: string): void => send({ name, status: host.projectors[name]!.status() })
  const handleRequest = async (request: ProjectorRequest): Promise<unknown> => {
    if (request.method === 'readToEnd') {
      return host.projectors[request.name]!.readToEnd(request.timeoutMs)
    }
    if ('name' in request) {
      return host.projectors[request.name]![request.method](request.change!)
    }
    if (request.method === 'run') {
      return host.runTask!(request.task, request.input)
    }
    if (request.method === 'hurry') {
      return Object.values(host.projectors).forEach((projector) => projector.hurry())
    }
    await Promise.all(Object.values(host.projectors).map((projector) => projector.stop()))
    return host.store.close()
  }
  const initialize = async (): Promise<void> => {
    host = await open({ write: (logLine) => send({ logLine }) }, onStatusChange)
    Object.keys(host.projectors).forEach(onStatusChange)
    host.store.invalidation.subscribe((outdated) => send({ outdated }))
    port.on('message', ({ id, ...request }: ProjectorRequest & { readonly id: number }) => void respond(id, handleRequest(request)))
  }
  void respond(0, initialize())
}
