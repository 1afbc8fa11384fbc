import type { EventStore } from '#store'

/**
 * Makes an adapter or a fake usable as an `EventStore` that has no foreign events. The store becomes its own raw view, so a replaced or
 * spied-on method sees the reads of both views.
 */
export const withRawView = (store: object): EventStore => Object.assign(store, { raw: store }) as EventStore
