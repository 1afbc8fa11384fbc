/**
 * True with `TEST_ALL` set, as under `npm run test:all`. Tests then run all their random cases. `npm test` uses a fixed seed, so that
 * a rare failing case does not block unrelated work.
 */
export const isFullTestRun = process.env['TEST_ALL'] !== undefined

/** The seed of all random cases. `npm run test:all` chooses a new `TEST_SEED`, unless you set it to repeat an earlier run. */
export const testSeed = Number(process.env['TEST_SEED'] ?? 1)

/** Scales the number of expensive random cases. `npm test` runs a tenth of them. */
export const scaleCaseCount = (count: number): number => (isFullTestRun ? count : Math.ceil(count / 10))
