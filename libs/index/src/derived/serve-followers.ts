import type { MessagePort } from 'node:worker_threads'
import type { EventLog, Rewriting } from '#store'
import type { FollowerStatus, FollowsLog } from './follows-log.js'
import { messageOf } from './message-of.js'

export type Log = (level: 'debug' | 'info' | 'warn' | 'error', message: string) => void

/** A call of the main thread. `hurry` has all followers read on; `close` ends them, and what they read from. */
export type Call =
  | { readonly name: string; readonly method: 'start' | 'stop' | 'rebuild' | 'compact' | 'rewrite'; readonly change?: Rewriting }
  | { readonly method: 'hurry' | 'close' }

export type FromThread =
  /** The answer with id 0 says whether the followers could be opened. */
  | { readonly id: number; readonly error?: Pick<Error, 'name' | 'message'> }
  | { readonly name: string; readonly status: FollowerStatus }
  | { readonly log: Parameters<Log> }

/** Opens the followers in the thread. @param changed to be called after each change of a follower's status */
export type OpenFollowers = (log: Log, changed: (name: string) => void) => Promise<Served>

interface Served {
  readonly followers: Readonly<Record<string, FollowsLog>>
  /** What they read from. */
  readonly store: Pick<EventLog, 'hurryFollowers' | 'close'>
}

/** Opens followers of the log and does what the other end of the port asks of them (`startFollowers`). */
export const serveFollowers = (port: MessagePort, open: OpenFollowers): void => {
  const send = (message: FromThread): void => port.postMessage(message)
  const answer = (id: number, work: Promise<unknown>) =>
    work.then(
      () => send({ id }),
      (error: unknown) => send({ id, error: { name: error instanceof Error ? error.name : '', message: messageOf(error) } }),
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
    served = await open((...log) => send({ log }), changed)
    Object.keys(served.followers).forEach(changed)
    port.on('message', ({ id, ...call }: Call & { readonly id: number }) => void answer(id, carryOut(call)))
  }
  void answer(0, begin())
}
