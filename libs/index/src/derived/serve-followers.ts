import type { MessagePort } from 'node:worker_threads'
import type { DestinationStream } from 'pino'
import type { EventLog, Rewriting } from '#store'
import type { FollowerStatus, FollowsLog } from './follows-log.js'
import { messageOf } from './message-of.js'

/** A call of the main thread. `hurry` has all followers read on; `close` ends them, and what they read from. */
export type Call =
  | { readonly name: string; readonly method: 'start' | 'stop' | 'rebuild' | 'compact' | 'rewrite'; readonly change?: Rewriting }
  | { readonly method: 'hurry' | 'close' }

export type FromThread =
  /** The answer with id 0 says whether the followers could be opened. */
  | { readonly id: number; readonly error?: Pick<Error, 'name' | 'message' | 'stack'> }
  | { readonly name: string; readonly status: FollowerStatus }
  /** A JSON line from the thread's logger. */
  | { readonly logLine: string }

/**
 * Opens the followers in the thread.
 * @param logDestination The destination for the thread's logger. It passes each line to the main thread's logger.
 * @param changed to be called after each change of a follower's status
 */
export type OpenFollowers = (logDestination: DestinationStream, changed: (name: string) => void) => Promise<Served>

interface Served {
  readonly followers: Readonly<Record<string, FollowsLog>>
  /** What they read from. */
  readonly store: Pick<EventLog, 'hurryFollowers' | 'close'>
}

const toCloneable = (error: unknown): Pick<Error, 'name' | 'message' | 'stack'> =>
  error instanceof Error ? { name: error.name, message: error.message, stack: error.stack ?? '' } : { name: '', message: messageOf(error) }

/** Opens followers of the log and does what the other end of the port asks of them (`startFollowers`). */
export const serveFollowers = (port: MessagePort, open: OpenFollowers): void => {
  const send = (message: FromThread): void => port.postMessage(message)
  const answer = (id: number, work: Promise<unknown>) =>
    work.then(
      () => send({ id }),
      (error: unknown) => send({ id, error: toCloneable(error) }),
    )
  let served: Served
  const changed = (name: string): void => send({ name, status: served.followers[name]!.status() })
  const carryOut = async (call: Call): Promise<void> => {
    if ('name' in call) return served.followers[call.name]![call.method](call.change!)
    if (call.method === 'hurry') return served.store.hurryFollowers?.()
    await Promise.all(Object.values(served.followers).map((follower) => follower.stop()))
    await served.store.close()
  }
  const begin = async (): Promise<void> => {
    served = await open({ write: (logLine) => send({ logLine }) }, changed)
    Object.keys(served.followers).forEach(changed)
    port.on('message', ({ id, ...call }: Call & { readonly id: number }) => void answer(id, carryOut(call)))
  }
  void answer(0, begin())
}
