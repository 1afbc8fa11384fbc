import 'reflect-metadata'
import type { RequestListener } from 'node:http'
import type { AddressInfo } from 'node:net'
import { setImmediate as nextIteration } from 'node:timers/promises'
import Fastify from 'fastify'
import type { Inbox } from '#ledger/inbox'
import { createConnectionManager, getLocalUrl } from '#platform'
import { CallbackGateway } from '../callbacks/callback-gateway.js'
import { registerBackupGauge } from '../health/backup.metrics.js'
import { registerDiskGauges } from '../health/disk.metrics.js'
import { ClosingNotice } from './closing-notice.js'
import { listen, listenOnInheritedSockets } from './listen.js'
import { buildServerOptions } from './server-options.js'
import { registerStandbyRoutes, type StandbyOptions } from './standby-routes.js'

/** The service's HTTP port. Requests go to the standby routes, except while the application is attached. */
export interface ServicePort {
  readonly gateway: CallbackGateway
  /** Starts listening, unless the port is already open, and returns the URL. */
  listen(): Promise<string>
  attachApplication(listener: RequestListener): void
  /** Returns to the standby routes, and waits for the requests in flight. */
  detachApplication(timeoutMs: number): Promise<void>
  /** Stops accepting connections and waits for the requests in flight. Connections still open after `timeoutMs` are destroyed. */
  close(timeoutMs: number): Promise<void>
}

/** Only the second iteration of the event loop is certain to follow a poll of the sockets. */
const waitForPoll = async (): Promise<void> => {
  await nextIteration()
  await nextIteration()
}

/** @param initialState Explains to clients why the application is not available. */
export const createServicePort = async (
  options: Omit<StandbyOptions, 'gateway' | 'closingNotice'> & { readonly hasBuiltInSandbox?: boolean },
  inbox: Inbox,
  initialState: string,
): Promise<ServicePort> => {
  const { settings, logger } = options
  const gateway = new CallbackGateway(settings, inbox, logger, options)
  registerDiskGauges(settings)
  registerBackupGauge(settings)
  const connections = createConnectionManager()
  const closingNotice = new ClosingNotice()
  let application: RequestListener | undefined
  let state = initialState
  const standby = Fastify({
    ...buildServerOptions(settings),
    serverFactory: (standbyListener, serverOptions) =>
      connections.serverFactory((request, response) => {
        if (request.url === '/health/callbacks') {
          closingNotice.recordHealthCheck()
        }
        const listener = application ?? standbyListener
        listener(request, response)
      }, serverOptions),
  })
  await registerStandbyRoutes(standby, { ...options, gateway, closingNotice }, () => state)

  let closeSockets: (() => Promise<void>) | undefined
  return {
    gateway,
    listen: async () => {
      const { inheritedSockets } = settings
      closeSockets ??= await (inheritedSockets.length > 0
        ? listenOnInheritedSockets(standby, inheritedSockets)
        : listen(standby, settings.port, settings.host))
      await gateway.runTracker.open()
      const { address, port } = standby.server.address() as AddressInfo
      return getLocalUrl(address, port)
    },
    attachApplication: (listener) => {
      application = listener
    },
    detachApplication: async (timeoutMs) => {
      application = undefined
      state = 'The service is stopping.'
      await Promise.all([connections.waitForRequests(timeoutMs), closingNotice.post()])
    },
    close: async (timeoutMs) => {
      await closingNotice.post()
      await gateway.runTracker.close()
      // Accept the connections that are waiting in the operating system, and then read their requests.
      await waitForPoll()
      const socketsClosed = closeSockets?.()
      await waitForPoll()
      const finishClosing = connections.close(timeoutMs)
      await Promise.all([standby.close(), socketsClosed]).finally(finishClosing)
    },
  }
}
