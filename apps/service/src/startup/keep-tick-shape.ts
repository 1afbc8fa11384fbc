import { executionAsyncResource } from 'node:async_hooks'

const kept: object[] = []

/**
 * Keeps `process.nextTick` fast in this thread; every stream calls it several times a request. V8 forgets the shape of Node's tick
 * objects when a full collection finds none alive, and from then on builds each in its slow path: four times the cost on Node 24.
 * One that lives on prevents that. To be called before the thread has done much.
 */
export const keepTickShape = (): void => process.nextTick(() => kept.push(executionAsyncResource()))
