import type { Bench } from '../bench.js'
import type { Figure } from '../figure.js'
import { manyBroadcasts } from './broadcasts.js'
import { callbacks } from './callbacks.js'
import { catchUp } from './catch-up.js'
import { consoleInBrowser } from './console.js'
import { deliveries } from './deliveries.js'
import { erasure } from './erasure.js'
import { eventStore } from './eventstore.js'
import { fanOut } from './fan-out.js'
import { forwards } from './forwards.js'
import { longPasts } from './past.js'
import { reads } from './reads.js'
import { rebuild } from './rebuild.js'
import { scale } from './scale.js'
import { callbackShapes } from './shapes.js'
import { soak, soakOfRooms } from './soak.js'
import { start } from './start.js'

export type Part = (bench: Bench) => Promise<readonly Figure[]>

/** The benchmarks, in the order in which they run. */
export const parts: Readonly<Record<string, Part>> = {
  callbacks,
  shapes: callbackShapes,
  past: longPasts,
  eventstore: eventStore,
  rebuild,
  start,
  reads,
  scale,
  broadcasts: manyBroadcasts,
  erasure,
  'catch-up': catchUp,
  'fan-out': fanOut,
  console: consoleInBrowser,
  forwards,
  deliveries,
  'soak-of-rooms': soakOfRooms,
  soak,
}

export const onlyWhenNamed: readonly string[] = ['soak-of-rooms', 'soak']
