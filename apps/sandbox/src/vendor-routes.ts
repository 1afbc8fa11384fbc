import { randomBytes } from 'node:crypto'
import { configService, restPlatform, roomService } from '#live-engine/wire'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { authenticateRestCall, createRateLimitCheck } from './authentication.js'
import { configCommandHandlers } from './commands/callback-config.js'
import { roomCommandHandlers } from './commands/handlers.js'
import { isJsonObject, parseJsonObject } from './read-json.js'
import { VendorApiError } from './vendor-api-error.js'
import { withoutSideEffects, type SandboxContext } from './rooms/context.js'

type Call = { Params: { command: string }; Querystring: Record<string, unknown> }

const wrongPath = new VendorApiError(60009, 'request path is wrong')

/** The vendor's paths. Every answer is HTTP 200 with an envelope, unless a fault breaks the network. */
export function registerVendorRoutes(app: FastifyInstance, world: SandboxContext): void {
  // The vendor reads every body as JSON, whatever the header calls it; and what cannot be read is for its envelope to say.
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body))
  app.setErrorHandler((error: FastifyError, request, reply) => {
    if (error instanceof VendorApiError) {
      return reply.send(failed(error))
    }
    // A refusal by Fastify itself (a body beyond its limit, say) is a format error to the vendor's callers; the rest is a defect.
    if (request.url.startsWith('/v4/') && (error.statusCode ?? 500) < 500) {
      return reply.code(200).send(failed(new VendorApiError(60003, error.message)))
    }
    return reply.send(error)
  })

  const countCall = createRateLimitCheck(world)
  /** Checks path, signature, rate and JSON, in this order. */
  const admit = <Command>(commands: ReadonlyMap<string, Command>, request: FastifyRequest<Call>) => {
    const run = commands.get(request.params.command)
    if (!run) {
      throw wrongPath
    }
    const account = authenticateRestCall(world, request.query)
    countCall(request.params.command)
    const body = parseJsonObject(request.body)
    if (!body) {
      throw new VendorApiError(60003, 'request body is not a JSON object')
    }
    return { run, account, body }
  }

  app.all('/v4/*', async () => failed(wrongPath))
  app.post<Call>(`/v4/${configService}/:command`, async (request) => {
    const { run, body } = admit(configCommandHandlers, request)
    world.markChanged()
    return succeeded(run(world.target, body))
  })
  app.post<Call>(`/v4/${roomService}/:command`, async (request, reply) => {
    const { run, account, body } = admit(roomCommandHandlers, request)
    const { command } = request.params
    const writes = !command.startsWith('get_')
    const { RoomId: roomId } = isJsonObject(body['RoomInfo']) ? body['RoomInfo'] : body
    const fault = world.faults.forCall(command, String(roomId), writes)
    if (fault.kind === 'http502') {
      return reply.code(502).type('text/html').send('<html><body>502 Bad Gateway</body></html>')
    }
    if (fault.kind === 'timeout') {
      return hang(reply, world.settings.hangMs)
    }
    if (fault.kind === 'failWith') {
      throw new VendorApiError(fault.code, 'refused by a fault of the sandbox')
    }
    const lost = fault.kind === 'acceptThenTimeout'
    if (lost) {
      hang(reply, world.settings.hangMs)
    }
    if (writes) {
      world.markChanged()
    }
    const actor = { account, platform: restPlatform, clientIp: request.ip, responseSent: lost ? Promise.resolve() : answered(reply) }
    return succeeded(run(fault.kind === 'acceptWithoutEffect' ? withoutSideEffects(world) : world, actor, body))
  })
}

let sequence = 0
/** It has the look of the vendor's, and never repeats. */
const requestId = (): string => `Id-${randomBytes(16).toString('hex')}-O-Seq-${(sequence += 1)}`

// The envelope around every answer: HTTP status is 200 whatever became of the call (trtc 63398).
const succeeded = (Response: object | void) => ({ ActionStatus: 'OK', ErrorInfo: '', ErrorCode: 0, RequestId: requestId(), Response })
const failed = ({ code, message }: VendorApiError) => ({
  ActionStatus: 'FAIL',
  ErrorInfo: message,
  ErrorCode: code,
  RequestId: requestId(),
})

/** Settles when the answer is out, or the caller gone: the callback is sent in either case. */
function answered(reply: FastifyReply): Promise<void> {
  return new Promise((resolve) => void reply.raw.once('finish', resolve).once('close', resolve))
}

/** Leaves the caller without an answer, whatever the route returns or throws, and cuts the line in the end. */
function hang(reply: FastifyReply, ms: number): void {
  reply.hijack()
  const cut = setTimeout(() => reply.raw.destroy(), ms).unref()
  reply.raw.once('close', () => clearTimeout(cut))
}
