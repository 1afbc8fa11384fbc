import type { FastifyInstance, FastifyReply } from 'fastify'
import { readObject } from '../read-json.js'
import { Refusal } from '../refusal.js'
import { readTimers, type Timers } from '../rooms/auto-destroy.js'
import { describe } from '../rooms/room.js'
import type { World } from '../rooms/world.js'
import { act } from './act.js'
import { noFaults, readFaults } from './faults.js'

/** The stand-in's own paths, `/_sandbox/…`: plain JSON, no credential, real status codes. Nothing of this exists at the vendor. */
export function controlRoutes(app: FastifyInstance, world: World, timers: Timers): void {
  const { faults, sender, changed } = world
  app.get('/_sandbox/faults', async () => faults.settings())
  app.put('/_sandbox/faults', async (request, reply) => {
    const read = withObject(request.body, readFaults)
    return 'errors' in read ? malformed(reply, read.errors) : faults.replace(read.settings)
  })
  app.delete('/_sandbox/faults', async () => faults.replace(noFaults))

  app.get('/_sandbox/timers', async () => timers)
  app.put('/_sandbox/timers', async (request, reply) => {
    const read = withObject(request.body, readTimers)
    if ('errors' in read) return malformed(reply, read.errors)
    Object.assign(timers, read.timers)
    changed()
    return read.timers
  })

  app.post('/_sandbox/act', async (request, reply) => {
    try {
      const result = withObject(request.body, (body) => act(world, body))
      return 'errors' in result ? malformed(reply, result.errors) : { ok: true, ...result.response }
    } catch (error) {
      if (!(error instanceof Refusal)) throw error
      return reply.code(409).send({ ok: false, errorCode: error.code, errorInfo: error.message })
    }
  })

  app.get('/_sandbox/rooms', async () => ({ items: [...world.rooms.living(), ...world.rooms.destroyed()].map(describe) }))
  app.delete('/_sandbox/rooms', async (_request, reply) => {
    sender.cancel()
    world.rooms.clear()
    changed()
    return reply.code(204).send()
  })
  app.delete<{ Params: { account: string } }>('/_sandbox/accounts/:account', async (request, reply) => {
    world.rooms.forget(request.params.account)
    changed()
    return reply.code(204).send()
  })
  app.get('/_sandbox/callbacks', async () => ({ items: sender.deliveries() }))
}

const withObject = <Result>(text: unknown, read: (body: Record<string, unknown>) => Result) => {
  const body = readObject(text)
  return body ? read(body) : { errors: { body: 'must be a JSON object' } }
}

const malformed = (reply: FastifyReply, errors: Record<string, string>) => reply.code(400).send({ ok: false, errors })
