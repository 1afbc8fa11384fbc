/**
 * True under `npm run test:all` or with `TEST_ALL` set. Tests then use new random cases each time. `npm test` uses a fixed seed, so that
 * a rare failing case does not block unrelated work.
 */
export const isFullTestRun = process.env['npm_lifecycle_event'] === 'test:all' || process.env['TEST_ALL'] !== undefined

/** Scales the number of expensive random cases. `npm test` runs a tenth of them. */
export const scaleCaseCount = (count: number): number => (isFullTestRun ? count : Math.ceil(count / 10))
