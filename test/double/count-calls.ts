import type { EventEmitter } from 'node:events'

/** Call counts for the gRPC streams service, by method name. */
export interface CallCounts {
  made(method: string): number
  /** Returns the number of calls that are still in flight. */
  open(method: string): number
}

export interface CallCounter extends CallCounts {
  /** Wraps a handler so that its calls are counted. */
  counted<Handler extends (call: never, ...rest: never[]) => unknown>(method: string, handle: Handler): Handler
}

/** Creates a counter that lets tests check which methods a client used and whether it leaked any calls. */
export const createCallCounter = (): CallCounter => {
  const made = new Map<string, number>()
  const open = new Map<string, Set<EventEmitter>>()
  const enter = (method: string, call: EventEmitter) => {
    const calls = open.get(method) ?? new Set()
    open.set(method, calls.add(call))
    made.set(method, (made.get(method) ?? 0) + 1)
    for (const end of ['cancelled', 'close', 'finish', 'error']) {
      call.once(end, () => void calls.delete(call))
    }
  }
  return {
    made: (method) => made.get(method) ?? 0,
    open: (method) => open.get(method)?.size ?? 0,
    counted: (method, handle) =>
      ((call: never, ...rest: never[]) => {
        enter(method, call)
        return handle(call, ...rest)
      }) as typeof handle,
  }
}
