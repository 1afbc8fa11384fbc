import type { LogReader } from '../port/event-store.js'

/**
 * Runs `read`, and repeats it on a confirmed leader if the result is one that an outdated node could have caused. A leader that wakes
 * from a pause serves its old log until it learns of the election. The confirmation is a write, so `isDoubtful` must rarely be true.
 *
 * @throws StoreUnavailableError
 */
export const recheckOnLeader = async <Result>(
  store: Pick<LogReader, 'isShared' | 'confirmLeader'>,
  read: () => Promise<Result>,
  isDoubtful: (result: Result) => boolean,
): Promise<Result> => {
  const result = await read()
  if (!store.isShared || !isDoubtful(result)) {
    return result
  }
  await store.confirmLeader()
  return read()
}
