import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

/** Builds `dist` the same way as `npm run build`. Runs once before the tests that need it. */
export const setup = async (): Promise<void> => {
  await promisify(execFile)(process.execPath, ['scripts/build.js'], { env: { ...process.env, NODE_ENV: 'production' } })
}
