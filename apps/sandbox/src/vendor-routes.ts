import { randomBytes } from 'node:crypto'
import { configApiServiceName, restApiPlatformName, roomApiServiceName, seatApiServiceName } from '#live-engine/wire'
import type { FastifyError, FastifyInstance, FastifyReply, FastifyRequest } from 'fastify'
import { authenticateRestCall, createRateLimitCheck } from './authentication.js'
import { configCommandHandlers } from './commands/callback-config.js'
import { roomCommandHandlers, seatCommandHandlers } from './commands/handlers.js'
import { isJsonObject, parseJsonObject } from './read-json.js'
import { VendorApiError } from './vendor-api-error.js'
import { withoutSideEffects, type CommandHandler, type SandboxContext } from './rooms/context.js'

type CommandRoute = { Params: { command: string }; Querystring: Record<string, unknown> }

const wrongPathError = new VendorApiError(60009, 'request path is wrong')

/** Registers the vendor's REST routes. Every response has HTTP status 200 and a JSON envelope, unless a network fault is injected. */
export function registerVendorRoutes(app: FastifyInstance, context: SandboxContext): void {
  // The vendor parses every body as JSON regardless of its content type, and reports parse errors in the envelope.
  app.removeAllContentTypeParsers()
  app.addContentTypeParser('*', { parseAs: 'string' }, (_request, body, done) => done(null, body))
  app.setErrorHandler((error: FastifyError, request, reply) => {
    if (error instanceof VendorApiError) {
      return reply.send(errorEnvelope(error))
    }
    // Report Fastify's own request errors, such as an oversized body, as the vendor's "invalid format" error. Other errors are bugs.
    if (request.url.startsWith('/v4/') && (error.statusCode ?? 500) < 500) {
      return reply.code(200).send(errorEnvelope(new VendorApiError(60003, error.message)))
    }
    return reply.send(error)
  })

  const countCall = createRateLimitCheck(context)
  /** Checks the path, the signature, the rate limit, and the JSON body, in that order. */
  const validateRequest = <Command>(commands: ReadonlyMap<string, Command>, request: FastifyRequest<CommandRoute>) => {
    const run = commands.get(request.params.command)
    if (!run) {
      throw wrongPathError
    }
    const account = authenticateRestCall(context, request.query)
    countCall(request.params.command)
    const body = parseJsonObject(request.body)
    if (!body) {
      throw new VendorApiError(60003, 'request body is not a JSON object')
    }
    return { run, account, body }
  }

  app.all('/v4/*', async () => errorEnvelope(wrongPathError))
  app.post<CommandRoute>(`/v4/${configApiServiceName}/:command`, async (request) => {
    const { run, body } = validateRequest(configCommandHandlers, request)
    context.markChanged()
    return successEnvelope(run(context.target, body))
  })
  const runRoomCommand = async (
    handlers: ReadonlyMap<string, CommandHandler>,
    request: FastifyRequest<CommandRoute>,
    reply: FastifyReply,
  ) => {
    const { run, account, body } = validateRequest(handlers, request)
    const { command } = request.params
    const isWrite = !command.startsWith('get_')
    const { RoomId: roomId } = isJsonObject(body['RoomInfo']) ? body['RoomInfo'] : body
    const fault = context.faults.forCall(command, String(roomId), isWrite)
    if (fault.kind === 'http502') {
      return reply.code(502).type('text/html').send('<html><body>502 Bad Gateway</body></html>')
    }
    if (fault.kind === 'timeout') {
      return hang(reply, context.settings.hangMs)
    }
    if (fault.kind === 'failWith') {
      throw new VendorApiError(fault.code, 'rejected by an injected sandbox fault')
    }
    const isResponseLost = fault.kind === 'acceptThenTimeout'
    if (isResponseLost) {
      hang(reply, context.settings.hangMs)
    }
    if (isWrite) {
      context.markChanged()
    }
    const actor = {
      account,
      platform: restApiPlatformName,
      clientIp: request.ip,
      responseSent: isResponseLost ? Promise.resolve() : waitForResponse(reply),
    }
    const visibleContext = isWrite ? context : { ...context, rooms: context.replica.view() }
    return successEnvelope(run(fault.kind === 'acceptWithoutEffect' ? withoutSideEffects(context) : visibleContext, actor, body))
  }
  app.post<CommandRoute>(`/v4/${roomApiServiceName}/:command`, (request, reply) => runRoomCommand(roomCommandHandlers, request, reply))
  app.post<CommandRoute>(`/v4/${seatApiServiceName}/:command`, (request, reply) => runRoomCommand(seatCommandHandlers, request, reply))
}

let sequence = 0
/** Returns a unique request ID in the vendor's format. */
const nextRequestId = (): string => `Id-${randomBytes(16).toString('hex')}-O-Seq-${(sequence += 1)}`

// Every response is wrapped in an envelope and has HTTP status 200, whether the call succeeded or failed (see
// https://trtc.io/document/63398).
const successEnvelope = (Response: object | void) => ({
  ActionStatus: 'OK',
  ErrorInfo: '',
  ErrorCode: 0,
  RequestId: nextRequestId(),
  Response,
})
const errorEnvelope = ({ code, message }: VendorApiError) => ({
  ActionStatus: 'FAIL',
  ErrorInfo: message,
  ErrorCode: code,
  RequestId: nextRequestId(),
})

/** Resolves when the response has been sent or the client has disconnected. The command's callback is sent afterward in either case. */
function waitForResponse(reply: FastifyReply): Promise<void> {
  return new Promise((resolve) => void reply.raw.once('finish', resolve).once('close', resolve))
}

/** Simulates a hanging call. No response is sent, even if the route returns or throws. The connection closes after `ms` milliseconds. */
function hang(reply: FastifyReply, ms: number): void {
  reply.hijack()
  const timer = setTimeout(() => reply.raw.destroy(), ms).unref()
  reply.raw.once('close', () => clearTimeout(timer))
}
