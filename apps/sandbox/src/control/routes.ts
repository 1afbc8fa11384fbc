import type { FastifyInstance, FastifyReply } from 'fastify'
import { parseJsonObject } from '../read-json.js'
import { VendorApiError } from '../vendor-api-error.js'
import { parseTimers, type AutoDestroyTimers } from '../rooms/auto-destroy.js'
import { describeSandboxRoom } from '../rooms/room.js'
import type { SandboxContext } from '../rooms/context.js'
import { runClientAction } from './client-actions.js'
import { noFaults, parseFaultSettings } from './faults.js'

/** The stand-in's own paths, `/_sandbox/…`: plain JSON, no credential, real status codes. Nothing of this exists at the vendor. */
export function registerControlRoutes(app: FastifyInstance, world: SandboxContext, timers: AutoDestroyTimers): void {
  const { faults, sender, markChanged: changed } = world
  app.get('/_sandbox/faults', async () => faults.settings())
  app.put('/_sandbox/faults', async (request, reply) => {
    const read = withObject(request.body, parseFaultSettings)
    return 'errors' in read ? malformed(reply, read.errors) : faults.replace(read.settings)
  })
  app.delete('/_sandbox/faults', async () => faults.replace(noFaults))

  app.get('/_sandbox/timers', async () => timers)
  app.put('/_sandbox/timers', async (request, reply) => {
    const read = withObject(request.body, parseTimers)
    if ('errors' in read) {
      return malformed(reply, read.errors)
    }
    Object.assign(timers, read.timers)
    changed()
    return read.timers
  })

  app.post('/_sandbox/act', async (request, reply) => {
    try {
      const result = withObject(request.body, (body) => runClientAction(world, body))
      return 'errors' in result ? malformed(reply, result.errors) : { ok: true, ...result.response }
    } catch (error) {
      if (!(error instanceof VendorApiError)) {
        throw error
      }
      return reply.code(409).send({ ok: false, errorCode: error.code, errorInfo: error.message })
    }
  })

  app.get('/_sandbox/rooms', async () => ({ items: [...world.rooms.active(), ...world.rooms.destroyed()].map(describeSandboxRoom) }))
  app.delete('/_sandbox/rooms', async (_request, reply) => {
    sender.cancel()
    world.rooms.clear()
    changed()
    return reply.code(204).send()
  })
  app.delete<{ Params: { account: string } }>('/_sandbox/accounts/:account', async (request, reply) => {
    world.rooms.deleteAccount(request.params.account)
    changed()
    return reply.code(204).send()
  })
  app.get('/_sandbox/callbacks', async () => ({ items: sender.deliveries() }))
}

const withObject = <Result>(text: unknown, read: (body: Record<string, unknown>) => Result) => {
  const body = parseJsonObject(text)
  return body ? read(body) : { errors: { body: 'must be a JSON object' } }
}

const malformed = (reply: FastifyReply, errors: Record<string, string>) => reply.code(400).send({ ok: false, errors })
