import Fastify from 'fastify'
import { createCallbackSender, supportedCallbackCommands, type CallbackTarget } from './callback-sender.js'
import { registerControlRoutes } from './control/routes.js'
import { createFaultInjector } from './faults.js'
import { defaultTimers, createAutoDestroyScheduler, type AutoDestroyTimers } from './commands/auto-destroy.js'
import { rejectCrossOriginRequests } from './reject-cross-origin.js'
import { createReadReplica } from './rooms/read-replica.js'
import { createRoomStore } from './rooms/room-store.js'
import type { SandboxContext } from './rooms/context.js'
import { defaultSandboxSettings, type SandboxSettings } from './settings.js'
import { createStateFile, readStateFile } from './state-file.js'
import { registerVendorRoutes } from './vendor-routes.js'

/** Overrides for the default settings. `now` replaces the clock and returns Unix milliseconds. */
export type SandboxOptions = Partial<SandboxSettings> & { readonly now?: () => number }

export type Sandbox = ReturnType<typeof createSandbox>

/** Creates a sandbox. It accepts no requests until `listen` is called. */
export function createSandbox({ now: readMachineClock = Date.now, ...options }: SandboxOptions = {}) {
  const overrides = Object.entries(options).filter(([, value]) => value !== undefined)
  const settings: SandboxSettings = { ...defaultSandboxSettings, ...Object.fromEntries(overrides) }
  const savedState = settings.stateFile === undefined ? undefined : readStateFile(settings.stateFile)

  const target: CallbackTarget = savedState ? { ...savedState.callbacks } : { commands: supportedCallbackCommands, tokenEnabled: false }
  const setCallback = (url: string, token?: string) =>
    void Object.assign(target, { url, commands: supportedCallbackCommands, token, tokenEnabled: token !== undefined })
  // A configured URL overrides the saved one, because the service may listen on another port after a restart.
  if (settings.callbackUrl !== undefined) {
    setCallback(settings.callbackUrl, settings.callbackToken)
  }

  const timers: AutoDestroyTimers = { ...(savedState?.timers ?? defaultTimers) }
  const faults = createFaultInjector()
  const now = (): number => readMachineClock() + faults.settings().clockOffsetMs
  const sender = createCallbackSender(settings, target, faults, now)
  const rooms = createRoomStore(now, savedState?.rooms)
  const getState = () => ({ version: 1, rooms: [...rooms.destroyed(), ...rooms.active()], timers, callbacks: target }) as const
  const stateFile = settings.stateFile === undefined ? undefined : createStateFile(settings.stateFile, getState)
  const changed = () => {
    stateFile?.scheduleWrite()
    autoDestroy.scheduleSweep()
  }
  const context: SandboxContext = {
    settings,
    rooms,
    replica: createReadReplica(rooms, () => faults.settings().rest.readLagMs),
    target,
    faults,
    sender,
    seatReports: { seatList: 'changed' },
    now,
    markChanged: changed,
  }
  const autoDestroy = createAutoDestroyScheduler(context, timers, () => stateFile?.scheduleWrite())

  // Force connections closed on shutdown, because fault injection can leave requests hanging.
  const app = Fastify({ forceCloseConnections: true })
  app.addHook('onSend', async (_request, reply) => void reply.header('date', new Date(now()).toUTCString()))
  rejectCrossOriginRequests(app)
  registerVendorRoutes(app, context)
  registerControlRoutes(app, context, timers)
  autoDestroy.scheduleSweep()

  return {
    /**
     * Starts listening. Port 0 selects any free port.
     * @returns the base URL, such as `http://127.0.0.1:3001`
     */
    async listen(port = settings.port, host = settings.host) {
      await app.listen({ port, host })
      return app.listeningOrigin
    },
    /** The sandbox's base URL. This getter throws if `listen` has not been called yet. */
    get url() {
      return app.listeningOrigin
    },
    /** Sends all future callbacks to this URL, and signs them if a token is given. */
    setCallback,
    /** Resolves when no callbacks are queued or in flight. */
    idle: sender.idle,
    /** Returns the most recent callback deliveries, oldest first. */
    deliveries: sender.deliveries,
    /** Stops immediately: closes open connections, drops pending callbacks, and saves the state. */
    async close() {
      autoDestroy.stop()
      await Promise.all([app.close(), sender.close()])
      stateFile?.flush()
    },
  }
}
