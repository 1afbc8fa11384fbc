/**
 * True under `npm run test:all`, which runs every test with new random cases each time. `npm test` uses a fixed seed, so that
 * a rare failing case does not block unrelated work.
 */
export const isAll = process.env['TEST_ALL'] !== undefined

/** Scales the number of expensive random cases. `npm test` runs a tenth of them. */
export const casesOf = (count: number): number => (isAll ? count : Math.ceil(count / 10))
