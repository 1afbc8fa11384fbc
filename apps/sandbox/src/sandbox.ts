import Fastify from 'fastify'
import { createCallbackSender, sentCommands, type CallbackTarget } from './callback-sender.js'
import { controlRoutes } from './control/routes.js'
import { createFaults } from './control/faults.js'
import { defaultTimers, createAutoDestroy, type Timers } from './rooms/auto-destroy.js'
import { refuseForeign } from './refuse-foreign.js'
import { createRoomStore } from './rooms/room-store.js'
import type { World } from './rooms/world.js'
import { defaultSettings, type SandboxSettings } from './settings.js'
import { createStateFile, readState } from './state-file.js'
import { vendorRoutes } from './vendor-routes.js'

/** `now` is the clock, Unix ms. */
export type SandboxOptions = Partial<SandboxSettings> & { readonly now?: () => number }

export type Sandbox = ReturnType<typeof createSandbox>

/** Builds a sandbox; nothing listens before `listen`. */
export function createSandbox({ now = Date.now, ...options }: SandboxOptions = {}) {
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  const settings: SandboxSettings = { ...defaultSettings, ...Object.fromEntries(given) }
  const kept = settings.stateFile === undefined ? undefined : readState(settings.stateFile)

  const target: CallbackTarget = kept ? { ...kept.callbacks } : { commands: sentCommands, tokenEnabled: false }
  const setCallback = (url: string, token?: string) =>
    void Object.assign(target, { url, commands: sentCommands, token, tokenEnabled: token !== undefined })
  // An address from outside wins over the kept one: after a restart the service may listen elsewhere.
  if (settings.callbackUrl !== undefined) setCallback(settings.callbackUrl, settings.callbackToken)

  const timers: Timers = { ...(kept?.timers ?? defaultTimers) }
  const faults = createFaults()
  const sender = createCallbackSender(settings, target, faults, now)
  const rooms = createRoomStore(now, kept?.rooms)
  const state = () => ({ version: 1, rooms: [...rooms.destroyed(), ...rooms.living()], timers, callbacks: target }) as const
  const file = settings.stateFile === undefined ? undefined : createStateFile(settings.stateFile, state)
  const changed = () => {
    file?.changed()
    autoDestroy.look()
  }
  const world: World = { settings, rooms, target, faults, sender, now, changed }
  const autoDestroy = createAutoDestroy(world, timers, () => file?.changed())

  // Calls that a fault left hanging must not hold up the end.
  const app = Fastify({ forceCloseConnections: true })
  refuseForeign(app)
  vendorRoutes(app, world)
  controlRoutes(app, world, timers)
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
