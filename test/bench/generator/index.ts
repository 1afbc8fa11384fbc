import type { Child } from '../child.js'
import type { Load } from './load.js'
import type { Order } from './main.js'

export type { Load } from './load.js'
export type { Series } from './series.js'

export interface Generator {
  /** Runs one job at a time. @throws Error describing the first rejected request */
  run(order: Order): Promise<Load>
}

export const startGenerator = (child: Child): Generator => ({ run: (order) => child.ask<Load>(order) })
