import type { Rewriting } from '#store'
import type { FollowerStatus, FollowsLog } from '../follows-log.js'

// Messages between the thread that follows the log and the main thread.

export type Level = 'debug' | 'info' | 'warn' | 'error'

export type Method = Extract<keyof FollowsLog, 'start' | 'stop' | 'rebuild' | 'compact'>

/** `close` ends all followers, and what they read from. */
export type Order =
  | { readonly name: string; readonly method: Method }
  | { readonly name: string; readonly method: 'rewrite'; readonly change: Rewriting }
  | { readonly method: 'close' }
export type Request = { readonly id: number } & Order

export type Statuses = Readonly<Record<string, FollowerStatus>>

export type FromThread =
  | { readonly kind: 'opened'; readonly statuses: Statuses }
  /** Nothing runs: `name` is that of the error. */
  | { readonly kind: 'failed'; readonly name: string; readonly message: string }
  | { readonly kind: 'status'; readonly name: string; readonly status: FollowerStatus }
  | { readonly kind: 'answer'; readonly id: number; readonly error?: string | undefined }
  | { readonly kind: 'log'; readonly level: Level; readonly message: string }

/** The common part of a `Worker` and a `MessagePort`. */
export interface Port<Sent, Received> {
  postMessage(message: Sent): void
  on(event: 'message', listener: (message: Received) => void): unknown
}
