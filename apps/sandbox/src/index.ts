/**
 * A local simulation of the vendor: it serves the room REST API, sends callbacks, and can inject faults. Start with `sandbox.ts`.
 */
export type { CallbackDelivery } from './callback-sender.js'
export { createSandbox, type Sandbox, type SandboxOptions } from './sandbox.js'
export { defaultSandboxSettings, readSandboxSettings, SANDBOX_SECRET_KEY, type SandboxSettings } from './settings.js'
