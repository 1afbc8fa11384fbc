import { ProjectionFault } from './fault.js'
import type { ProjectionFunction, Query } from './query.js'

type Handlers = Pick<Query, 'handlers' | 'any' | 'init' | 'created'>

/** Collects handlers by event type, and recognizes the special handlers such as `$init` and `$any`. */
export const createHandlerTable = () => {
  const handlers = new Map<string, ProjectionFunction>()
  const created: ProjectionFunction[] = []
  let any: ProjectionFunction | undefined
  let init: ProjectionFunction | undefined
  let hasDeletedHandler = false

  const add = (name: string, handler: ProjectionFunction): void => {
    switch (name) {
      case '$init':
        init = handler
        return
      case '$any':
        any = handler
        return
      case '$created':
        created.push(handler)
        return
      case '$deleted':
        hasDeletedHandler = true
        return
      case '$initShared':
        throw new ProjectionFault('$initShared (shared state) is not supported by this engine')
      default:
        if (handlers.has(name)) {
          throw new ProjectionFault(`two handlers for ${name}`)
        }
        handlers.set(name, handler)
    }
  }

  const finish = (foreachStream: boolean): Handlers => {
    // Without a handler, EventStoreDB would run on every event and use the event's body as the state.
    if (!any && handlers.size === 0) {
      throw new ProjectionFault('when() has no handler for any event')
    }
    // Depending on the order of the handlers, EventStoreDB either silently drops $any or refuses to start.
    if (any && handlers.size > 0) {
      throw new ProjectionFault('$any cannot be combined with named handlers')
    }
    // Stream deletions never reach this engine, so a valid $deleted handler is accepted but never called.
    if (hasDeletedHandler && !foreachStream) {
      throw new ProjectionFault('$deleted needs foreachStream()')
    }
    return { handlers, any, init, created }
  }

  return { add, finish }
}
