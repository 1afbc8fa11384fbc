import { testSeed } from '../../support/runner/random-cases.js'

/** `npm run chaos` runs the suites at full size, and `npm run test:all` runs a small sample of each. */
export const isFullSize = process.env['CHAOS_SIZE'] === 'full'

/** Selects the sample or full-size parameters for a suite. */
export const sized = <Size>({ sample, full }: { readonly sample: Size; readonly full: Size }): Size => (isFullSize ? full : sample)

/** Reads a number from an environment variable, with a default. */
export const numberFromEnv = (variable: string, defaultValue: number): number => Number(process.env[variable] ?? defaultValue)

/** The random seed. Set CHAOS_SEED to repeat the random choices of an earlier run. */
export const seed = numberFromEnv('CHAOS_SEED', isFullSize ? Date.now() % 1_000_000 : testSeed)
