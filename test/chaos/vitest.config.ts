import { join } from 'node:path'
import { defineConfig, mergeConfig } from 'vitest/config'
import { conditions } from '../../vitest.config.js'

/** `npm run chaos` runs the full-size suites one at a time and prints measurements. Suites that need a real server run only here. */
export default mergeConfig(
  { resolve: { conditions }, ssr: { resolve: { conditions } } },
  defineConfig({
    root: join(import.meta.dirname, '../..'),
    test: {
      globalSetup: 'test/support/runner/neutral-environment.ts',
      include: ['test/chaos/**/*.{test,chaos}.ts'],
      env: { TEST_ENGINE: 'eventstoredb', CHAOS_SIZE: 'full' },
      testTimeout: 900_000,
      hookTimeout: 120_000,
      expect: { poll: { timeout: 120_000 } },
      maxWorkers: 1,
      disableConsoleIntercept: true,
      reporters: ['default', './test/support/runner/summary-reporter.ts'],
    },
  }),
)
