import Fastify, { type FastifyInstance } from 'fastify'
import { createCallbackSender, sentCommands, type CallbackTarget } from './callback-sender.js'
import { controlRoutes } from './control/routes.js'
import { createFaults } from './control/faults.js'
import { defaultTimers, createAutoDestroy, type Timers } from './rooms/auto-destroy.js'
import { createRateLimit } from './authentication.js'
import { refuseForeign } from './refuse-foreign.js'
import { createRoomStore } from './rooms/room-store.js'
import type { World } from './rooms/world.js'
import { defaultSettings, type SandboxSettings } from './settings.js'
import { createStateFile, readState } from './state-file.js'
import { vendorRoutes } from './vendor-routes.js'

/** The settings, and what only a test has reason to change. */
export interface SandboxOptions extends Partial<SandboxSettings> {
  /** The clock, Unix ms. */
  readonly now?: () => number
  /** Calls of one API a second. Default 200. */
  readonly rateLimit?: number
  /** Pause between two creates of one room id in ms. Default 1000. */
  readonly createIntervalMs?: number
  /** How long a call that a fault leaves unanswered is kept open, in ms. Default 30000. */
  readonly hangMs?: number
  /** Time for the answer to a callback in ms. Default 2000. */
  readonly callbackTimeoutMs?: number
}

export type Sandbox = ReturnType<typeof createSandbox>

/** Builds a sandbox; nothing listens before `listen`. */
export function createSandbox(options: SandboxOptions = {}) {
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  const settings: SandboxSettings = { ...defaultSettings, ...Object.fromEntries(given) }
  const now = options.now ?? Date.now
  const kept = settings.stateFile === undefined ? undefined : readState(settings.stateFile)

  const target: CallbackTarget = kept ? { ...kept.callbacks } : { commands: sentCommands, tokenEnabled: false }
  const setCallback = (url: string, token?: string) =>
    void Object.assign(target, { url, commands: sentCommands, token, tokenEnabled: token !== undefined })
  // An address from outside wins over the kept one: after a restart the service may listen elsewhere.
  if (settings.callbackUrl !== undefined) setCallback(settings.callbackUrl, settings.callbackToken)

  const timers: Timers = { ...(kept?.timers ?? defaultTimers) }
  const faults = createFaults()
  const sender = createCallbackSender({ target, faults, sdkAppId: settings.sdkAppId, now, timeoutMs: options.callbackTimeoutMs ?? 2000 })
  const rooms = createRoomStore(now, kept?.rooms)
  const world: World = {
    rooms,
    adminAccounts: settings.adminAccounts,
    importedAccounts: settings.importedAccounts,
    createIntervalMs: options.createIntervalMs ?? 1000,
    now,
    send: sender.send,
  }
  const state = () => ({ version: 1, rooms: [...rooms.destroyed(), ...rooms.living()], timers, callbacks: target }) as const
  const file = settings.stateFile === undefined ? undefined : createStateFile(settings.stateFile, state)
  const autoDestroy = createAutoDestroy(world, timers, () => file?.changed())
  const changed = () => {
    file?.changed()
    autoDestroy.look()
  }

  // Calls that a fault left hanging must not hold up the end.
  const app: FastifyInstance = Fastify({ forceCloseConnections: true })
  refuseForeign(app)
  const withinRateLimit = createRateLimit(now, options.rateLimit ?? 200)
  vendorRoutes(app, { settings, world, target, faults, withinRateLimit, hangMs: options.hangMs ?? 30_000, changed })
  controlRoutes(app, { world, faults, sender, timers, changed })
  autoDestroy.look()

  return {
    /** Starts to listen; port 0 = any free one. @returns the address, such as `http://127.0.0.1:3001` */
    async listen(port = settings.port, host = settings.host) {
      await app.listen({ port, host })
      return app.listeningOrigin
    },
    /** The address. @throws before `listen` */
    get url() {
      return app.listeningOrigin
    },
    /** Sends callbacks there from now on: every command, signed if there is a token. */
    setCallback,
    /** Resolves when no callback is on its way any more. */
    idle: sender.idle,
    /** Outcomes of the latest callbacks, oldest first. */
    deliveries: sender.deliveries,
    /** Ends at once: open calls are cut, callbacks on their way are lost, the state is written. */
    async close() {
      autoDestroy.stop()
      await Promise.all([app.close(), sender.close()])
      file?.flush()
    },
  }
}
