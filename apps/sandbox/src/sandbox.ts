import Fastify from 'fastify'
import { createCallbackSender, supportedCallbackCommands, type CallbackTarget } from './callback-sender.js'
import { registerControlRoutes } from './control/routes.js'
import { createFaultInjector } from './control/faults.js'
import { defaultTimers, createAutoDestroy, type AutoDestroyTimers } from './rooms/auto-destroy.js'
import { rejectCrossOriginRequests } from './reject-cross-origin.js'
import { createRoomStore } from './rooms/room-store.js'
import type { SandboxContext } from './rooms/context.js'
import { defaultSandboxSettings, type SandboxSettings } from './settings.js'
import { createStateFile, readStateFile } from './state-file.js'
import { registerVendorRoutes } from './vendor-routes.js'

/** `now` is the clock, Unix ms. */
export type SandboxOptions = Partial<SandboxSettings> & { readonly now?: () => number }

export type Sandbox = ReturnType<typeof createSandbox>

/** Builds a sandbox; nothing listens before `listen`. */
export function createSandbox({ now = Date.now, ...options }: SandboxOptions = {}) {
  const given = Object.entries(options).filter(([, value]) => value !== undefined)
  const settings: SandboxSettings = { ...defaultSandboxSettings, ...Object.fromEntries(given) }
  const kept = settings.stateFile === undefined ? undefined : readStateFile(settings.stateFile)

  const target: CallbackTarget = kept ? { ...kept.callbacks } : { commands: supportedCallbackCommands, tokenEnabled: false }
  const setCallback = (url: string, token?: string) =>
    void Object.assign(target, { url, commands: supportedCallbackCommands, token, tokenEnabled: token !== undefined })
  // An address from outside wins over the kept one: after a restart the service may listen elsewhere.
  if (settings.callbackUrl !== undefined) {
    setCallback(settings.callbackUrl, settings.callbackToken)
  }

  const timers: AutoDestroyTimers = { ...(kept?.timers ?? defaultTimers) }
  const faults = createFaultInjector()
  const sender = createCallbackSender(settings, target, faults, now)
  const rooms = createRoomStore(now, kept?.rooms)
  const state = () => ({ version: 1, rooms: [...rooms.destroyed(), ...rooms.active()], timers, callbacks: target }) as const
  const file = settings.stateFile === undefined ? undefined : createStateFile(settings.stateFile, state)
  const changed = () => {
    file?.scheduleWrite()
    autoDestroy.scheduleSweep()
  }
  const world: SandboxContext = { settings, rooms, target, faults, sender, now, markChanged: changed }
  const autoDestroy = createAutoDestroy(world, timers, () => file?.scheduleWrite())

  // Calls that a fault left hanging must not hold up the end.
  const app = Fastify({ forceCloseConnections: true })
  rejectCrossOriginRequests(app)
  registerVendorRoutes(app, world)
  registerControlRoutes(app, world, timers)
  autoDestroy.scheduleSweep()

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
