import type { EventEmitter } from 'node:events'

/** Call counts for the gRPC streams service, by method name. */
export interface CallCounts {
  countTotal(method: string): number
  /** Returns the number of calls that are still in flight. */
  countInFlight(method: string): number
}

export interface CallCounter extends CallCounts {
  /** Wraps a handler so that its calls are counted. */
  wrap<Handler extends (call: never, ...rest: never[]) => unknown>(method: string, handler: Handler): Handler
}

/** Creates a counter that lets tests check which methods a client used and whether it leaked any calls. */
export const createCallCounter = (): CallCounter => {
  const totalCalls = new Map<string, number>()
  const openCalls = new Map<string, Set<EventEmitter>>()
  const trackCall = (method: string, call: EventEmitter) => {
    const calls = openCalls.get(method) ?? new Set()
    openCalls.set(method, calls.add(call))
    totalCalls.set(method, (totalCalls.get(method) ?? 0) + 1)
    for (const eventName of ['cancelled', 'close', 'finish', 'error']) {
      call.once(eventName, () => void calls.delete(call))
    }
  }
  return {
    countTotal: (method) => totalCalls.get(method) ?? 0,
    countInFlight: (method) => openCalls.get(method)?.size ?? 0,
    wrap: (method, handler) =>
      ((call: never, ...rest: never[]) => {
        trackCall(method, call)
        return handler(call, ...rest)
      }) as typeof handler,
  }
}
