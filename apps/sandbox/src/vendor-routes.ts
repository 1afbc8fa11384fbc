import { configService, restPlatform, roomService } from '#live-engine/wire'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { authenticate, type CallQuery } from './authentication.js'
import type { CallbackTarget } from './callback-sender.js'
import { configCommands } from './commands/callback-config.js'
import { isObject, readObject } from './read-json.js'
import { roomCommands, writes } from './commands/table.js'
import type { Faults } from './control/faults.js'
import { envelope, refuse, type Refusal } from './outcome.js'
import { withoutEffect, type World } from './rooms/world.js'
import type { SandboxSettings } from './settings.js'

interface VendorContext {
  readonly settings: SandboxSettings
  readonly world: World
  readonly target: CallbackTarget
  readonly faults: Faults
  readonly withinRateLimit: (command: string) => boolean
  readonly hangMs: number
  readonly changed: () => void
}

const wrongPath = refuse(60009, 'request path is wrong')

/** The vendor's paths. Every answer is HTTP 200 with an envelope, unless a fault breaks the network. */
export function vendorRoutes(app: FastifyInstance, context: VendorContext): void {
  // The vendor reads every body as JSON, whatever the header calls it; and what cannot be read is for its envelope to say.
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body))
  app.setErrorHandler((error: FastifyError, request, reply) => {
    // A refusal by Fastify itself (a body beyond its limit, say) is a format error to the vendor's callers; the rest is a defect.
    if (request.url.startsWith('/v4/') && (error.statusCode ?? 500) < 500)
      return reply.code(200).send(envelope(refuse(60003, error.message)))
    return reply.send(error)
  })

  app.all('/v4/*', async (_request, reply) => reply.send(envelope(wrongPath)))
  app.post<{ Params: { command: string } }>(`/v4/${roomService}/:command`, async (request, reply) =>
    roomCall(context, request.params.command, request, reply),
  )
  app.post<{ Params: { command: string } }>(`/v4/${configService}/:command`, async (request, reply) => {
    const { command } = request.params
    const config = configCommands.get(command)
    if (!config) return reply.send(envelope(wrongPath))
    const call = admit(context, command, request)
    if (!('body' in call)) return reply.send(envelope(call))
    const outcome = config(context.target, call.body)
    context.changed()
    return reply.send(envelope(outcome))
  })
}

async function roomCall(context: VendorContext, command: string, request: FastifyRequest, reply: FastifyReply): Promise<FastifyReply> {
  const known = roomCommands.get(command)
  if (!known) return reply.send(envelope(wrongPath))
  const call = admit(context, command, request)
  if (!('body' in call)) return reply.send(envelope(call))

  const fault = context.faults.forCall(command, roomIdOf(call.body), writes(command))
  if (fault.kind === 'http502') return reply.code(502).type('text/html').send('<html><body>502 Bad Gateway</body></html>')
  if (fault.kind === 'timeout') return hang(reply, context.hangMs)
  if (fault.kind === 'failWith') return reply.send(envelope(refuse(fault.code, 'refused by a fault of the sandbox')))

  const lost = fault.kind === 'acceptThenTimeout'
  const actor = {
    account: call.identifier,
    platform: restPlatform,
    clientIp: request.ip,
    answered: lost ? Promise.resolve() : answered(reply),
  }
  const world = fault.kind === 'acceptWithoutEffect' ? withoutEffect(context.world) : context.world
  const outcome = known(world, actor, call.body)
  if (writes(command)) context.changed()
  return lost ? hang(reply, context.hangMs) : reply.send(envelope(outcome))
}

type Call = { readonly identifier: string; readonly body: Record<string, unknown> }

/** Checks signature, rate and JSON, in this order. */
function admit(context: VendorContext, command: string, request: FastifyRequest): Call | Refusal {
  const caller = authenticate(request.query as CallQuery, context.settings, context.world.now)
  if (!('identifier' in caller)) return caller
  if (!context.withinRateLimit(command)) return refuse(60007, 'API is called too frequently')
  const body = readObject(request.body)
  return body ? { identifier: caller.identifier, body } : refuse(60003, 'request body is not a JSON object')
}

function roomIdOf(body: Record<string, unknown>): string {
  const info = body['RoomInfo']
  return String(isObject(info) ? info['RoomId'] : body['RoomId'])
}

/** Settles when the answer is out, or the caller gone: the callback is sent in either case. */
function answered(reply: FastifyReply): Promise<void> {
  return new Promise((resolve) => void reply.raw.once('finish', resolve).once('close', resolve))
}

/** Leaves the caller without an answer, and cuts the line in the end. */
function hang(reply: FastifyReply, ms: number): FastifyReply {
  reply.hijack()
  const cut = setTimeout(() => reply.raw.destroy(), ms).unref()
  reply.raw.once('close', () => clearTimeout(cut))
  return reply
}
