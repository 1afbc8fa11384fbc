import type { MessagePort } from 'node:worker_threads'
import type { DestinationStream } from 'pino'
import type { EventLog, RewriteSummary } from '#store'
import type { ProjectorStatus, Projector } from './projector.js'
import { errorMessageOf } from './error-message.js'

/** A call of the main thread. `hurry` has all followers read on; `close` ends them, and what they read from. */
export type ProjectorRequest =
  | { readonly name: string; readonly method: 'start' | 'stop' | 'rebuild' | 'compact' | 'rewrite'; readonly change?: RewriteSummary }
  | { readonly method: 'hurry' | 'close' }

export type ProjectorThreadMessage =
  /** The answer with id 0 says whether the followers could be opened. */
  | { readonly id: number; readonly error?: Pick<Error, 'name' | 'message' | 'stack'> }
  | { readonly name: string; readonly status: ProjectorStatus }
  /** A JSON line from the thread's logger. */
  | { readonly logLine: string }

/**
 * Opens the followers in the thread.
 * @param logDestination The destination for the thread's logger. It passes each line to the main thread's logger.
 * @param changed to be called after each change of a follower's status
 */
export type OpenProjectors = (logDestination: DestinationStream, changed: (name: string) => void) => Promise<Served>

interface Served {
  readonly projectors: Readonly<Record<string, Projector>>
  /** What they read from. */
  readonly store: Pick<EventLog, 'wakeFollowers' | 'close'>
}

const toCloneable = (error: unknown): Pick<Error, 'name' | 'message' | 'stack'> =>
  error instanceof Error
    ? { name: error.name, message: error.message, stack: error.stack ?? '' }
    : { name: '', message: errorMessageOf(error) }

/** Opens followers of the log and does what the other end of the port asks of them (`startFollowers`). */
export const serveProjectors = (port: MessagePort, open: OpenProjectors): void => {
  const send = (message: ProjectorThreadMessage): void => port.postMessage(message)
  const answer = (id: number, work: Promise<unknown>) =>
    work.then(
      () => send({ id }),
      (error: unknown) => send({ id, error: toCloneable(error) }),
    )
  let served: Served
  const changed = (name: string): void => send({ name, status: served.projectors[name]!.status() })
  const carryOut = async (call: ProjectorRequest): Promise<void> => {
    if ('name' in call) {
      return served.projectors[call.name]![call.method](call.change!)
    }
    if (call.method === 'hurry') {
      return served.store.wakeFollowers?.()
    }
    await Promise.all(Object.values(served.projectors).map((follower) => follower.stop()))
    await served.store.close()
  }
  const begin = async (): Promise<void> => {
    served = await open({ write: (logLine) => send({ logLine }) }, changed)
    Object.keys(served.projectors).forEach(changed)
    port.on('message', ({ id, ...call }: ProjectorRequest & { readonly id: number }) => void answer(id, carryOut(call)))
  }
  void answer(0, begin())
}
