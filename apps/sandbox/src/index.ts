export type { CallbackDelivery } from './callback-sender.js'
export { createSandbox, type Sandbox, type SandboxOptions } from './sandbox.js'
export { defaultSandboxSettings, readSandboxSettings, SANDBOX_SECRET_KEY, type SandboxSettings } from './settings.js'
