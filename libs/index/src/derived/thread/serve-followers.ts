import type { FollowsLog } from '../follows-log.js'
import { messageOf } from '../message-of.js'
import type { FromThread, Level, Port, Request } from './messages.js'

/** The followers in the thread. */
export interface Served {
  readonly followers: Readonly<Record<string, FollowsLog>>
  /** Closes what the followers read from. */
  close(): Promise<void>
}

export interface ServeTools {
  readonly log: (level: Level, message: string) => void
  /** To be called after each change of a follower's status. */
  readonly changed: (name: string) => void
}

/**
 * Opens followers of the log and does what the other end of the port asks of them (`startFollowers`).
 * @param open may throw: the other end gets the error
 */
export const serveFollowers = async (port: Port<FromThread, Request>, open: (tools: ServeTools) => Promise<Served>): Promise<void> => {
  let served: Served | undefined
  const changed = (name: string): void => {
    if (served) port.postMessage({ kind: 'status', name, status: served.followers[name]!.status() })
  }
  try {
    served = await open({ log: (level, message) => port.postMessage({ kind: 'log', level, message }), changed })
  } catch (error) {
    return port.postMessage({ kind: 'failed', name: error instanceof Error ? error.name : '', message: messageOf(error) })
  }
  const { followers, close } = served
  const carryOut = async (request: Request): Promise<void> => {
    if (request.method === 'rewrite') return followers[request.name]!.rewrite(request.change)
    if (request.method !== 'close') return followers[request.name]![request.method]()
    await Promise.all(Object.values(followers).map((follower) => follower.stop()))
    await close()
  }
  port.on('message', (request) => {
    const answer = (error?: unknown): void =>
      port.postMessage({ kind: 'answer', id: request.id, error: error === undefined ? undefined : messageOf(error) })
    carryOut(request).then(() => answer(), answer)
  })
  port.postMessage({ kind: 'opened', statuses: Object.fromEntries(Object.entries(followers).map(([name, one]) => [name, one.status()])) })
}
