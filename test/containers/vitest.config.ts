import { join } from 'node:path'
import { defineConfig } from 'vitest/config'
import { conditions } from '../../vitest.config.js'

/** These tests need a Docker engine and the images from their registries: `npx vitest run --config test/containers/vitest.config.ts` */
export default defineConfig({
  root: join(import.meta.dirname, '../..'),
  resolve: { conditions },
  ssr: { resolve: { conditions } },
  test: {
    globalSetup: 'test/support/runner/neutral-environment.ts',
    include: ['test/containers/*.test.ts'],
    // The first test builds the image.
    testTimeout: 1_200_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 120_000, interval: 1_000 } },
  },
})
