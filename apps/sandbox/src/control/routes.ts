import type { FastifyInstance, FastifyReply } from 'fastify'
import { parseJsonObject } from '../read-json.js'
import { VendorApiError } from '../vendor-api-error.js'
import { parseTimers, type AutoDestroyTimers } from '../commands/auto-destroy.js'
import { describeSandboxRoom } from '../rooms/room.js'
import type { SandboxContext } from '../rooms/context.js'
import { runClientAction } from './client-actions.js'
import { noFaults, parseFaultSettings, type FaultSettings } from '../faults.js'

/**
 * Registers the `/_sandbox/…` routes, which the real vendor does not have. They use plain JSON and real status codes, and need no
 * credentials.
 */
export function registerControlRoutes(app: FastifyInstance, context: SandboxContext, timers: AutoDestroyTimers): void {
  const { faults, sender, replica, markChanged: changed } = context
  const replaceFaults = (settings: FaultSettings): FaultSettings => {
    const previousLagMs = faults.settings().rest.readLagMs
    faults.replace(settings)
    if (settings.rest.readLagMs !== previousLagMs) {
      replica.catchUp()
    }
    return settings
  }
  app.get('/_sandbox/faults', async () => faults.settings())
  app.put('/_sandbox/faults', async (request, reply) => {
    const parsed = withJsonBody(request.body, parseFaultSettings)
    return 'errors' in parsed ? sendBadRequest(reply, parsed.errors) : replaceFaults(parsed.settings)
  })
  app.delete('/_sandbox/faults', async () => replaceFaults(noFaults))

  app.get('/_sandbox/timers', async () => timers)
  app.put('/_sandbox/timers', async (request, reply) => {
    const parsed = withJsonBody(request.body, parseTimers)
    if ('errors' in parsed) {
      return sendBadRequest(reply, parsed.errors)
    }
    Object.assign(timers, parsed.timers)
    changed()
    return parsed.timers
  })

  app.get('/_sandbox/seats', async () => context.seatReports)
  app.put('/_sandbox/seats', async (request, reply) => {
    const seatList = parseJsonObject(request.body)?.['seatList']
    if (seatList !== 'all' && seatList !== 'changed') {
      return sendBadRequest(reply, { seatList: 'must be all or changed' })
    }
    context.seatReports.seatList = seatList
    return context.seatReports
  })

  app.post('/_sandbox/act', async (request, reply) => {
    try {
      const result = await withJsonBody(request.body, (body) => runClientAction(context, body))
      if ('errors' in result) {
        return sendBadRequest(reply, result.errors)
      }
      // A callback that a fault has dropped was never sent, so nobody failed to acknowledge it.
      const ok = (result.callbacks ?? []).every(({ status }) => status === 'delivered' || status === 'dropped')
      return reply.code(ok ? 200 : 502).send({ ok, ...result.response, callbacks: result.callbacks })
    } catch (error) {
      if (!(error instanceof VendorApiError)) {
        throw error
      }
      return reply.code(409).send({ ok: false, errorCode: error.code, errorInfo: error.message })
    }
  })

  app.get('/_sandbox/rooms', async () => ({ items: [...context.rooms.active(), ...context.rooms.destroyed()].map(describeSandboxRoom) }))
  app.delete('/_sandbox/rooms', async (_request, reply) => {
    sender.cancel()
    context.rooms.clear()
    replica.catchUp()
    changed()
    return reply.code(204).send()
  })
  app.delete<{ Params: { account: string }; Querystring: { mentions?: string } }>('/_sandbox/accounts/:account', async (request, reply) => {
    context.rooms.deleteAccount(request.params.account, request.query.mentions === 'replace')
    replica.catchUp()
    changed()
    return reply.code(204).send()
  })
  app.get('/_sandbox/callbacks', async () => ({ items: sender.deliveries() }))
}

const withJsonBody = <Result>(text: unknown, parsed: (body: Record<string, unknown>) => Result) => {
  const body = parseJsonObject(text)
  return body ? parsed(body) : { errors: { body: 'must be a JSON object' } }
}

const sendBadRequest = (reply: FastifyReply, errors: Record<string, string>) => reply.code(400).send({ ok: false, errors })
