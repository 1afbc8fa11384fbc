/** Re-exports the vendor sandbox for the tests of other apps, which may not import another app directly. */
export { createSandbox, type Sandbox } from '../../../apps/sandbox/src/index.js'
/** Re-exports the service for the same reason. */
export { startService } from '../../../apps/service/src/startup/start.js'
