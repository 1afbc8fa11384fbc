import { createParamDecorator, type ExecutionContext } from '@nestjs/common'
import type { FastifyInstance, FastifyReply, FastifyRequest, onErrorHookHandler, onRequestHookHandler } from 'fastify'
import { ConcurrencyLimiter, type ConcurrencySlot } from '#async'
import { callbackPath, type VerifiedSender } from '#live-engine'
import {
  maxBodyBytes,
  createFailedAuthLimiter,
  logAtDebugLevel,
  RouteFlags,
  Problem,
  sendProblem,
  toProblem,
  type FailedAuthLimiter,
  type Logger,
  type Settings,
} from '#platform'
import { isBeforeHookCommand } from '#room'
import type { CallbackMonitor } from './monitoring/callback-monitor.js'
import { readQueryAndHeaders, type QueryAndHeaders } from './forwarding/original-request.js'
import { createSenderVerifier, type SenderVerifier } from './verify-sender.js'

declare module 'fastify' {
  interface FastifyRequest {
    /** Set on callback routes once the sender is verified. */
    verifiedCallback: (Pick<IncomingCallback, 'sender' | 'slot'> & { readonly pathSecrets: readonly string[] }) | undefined
  }
}

/** A callback whose sender has been verified. Its body has not been parsed yet. */
export interface IncomingCallback {
  readonly sender: VerifiedSender
  /** The slot that this callback occupies in the concurrency limiter. */
  readonly slot: ConcurrencySlot
  readonly clientIp: string
  readonly requestId: string
  /** The body exactly as it was sent, which may be compressed. */
  readonly rawBody: Buffer
  readonly contentEncoding: string | undefined
  readonly readQueryAndHeaders: () => QueryAndHeaders
  readonly isDisconnected: () => boolean
}

export const callbackRouteSettings = { access: 'public', rawBody: true, unbounded: true } as const

/** Marks a route as the vendor's webhook endpoint. The route needs no API key, receives the raw body, and has its own concurrency limit. */
export const CallbackRoute = (): ClassDecorator => RouteFlags(callbackRouteSettings)

/** A parameter decorator that injects the verified callback (`IncomingCallback`) into a route handler. */
export const VerifiedCallback = createParamDecorator((_: unknown, context: ExecutionContext): IncomingCallback =>
  readVerifiedCallback(context.switchToHttp().getRequest<FastifyRequest>()),
)

export const readVerifiedCallback = (request: FastifyRequest): IncomingCallback => {
  if (!request.verifiedCallback) {
    throw new Error(`@VerifiedCallback() works only on routes under ${callbackPath}.`)
  }
  const { sender, slot, pathSecrets } = request.verifiedCallback
  return {
    sender,
    slot,
    clientIp: request.ip,
    requestId: request.id,
    rawBody: Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0),
    contentEncoding: request.headers['content-encoding'],
    readQueryAndHeaders: () => readQueryAndHeaders(request.raw, pathSecrets),
    isDisconnected: () => !request.socket.writable,
  }
}

const mebibyte = 1024 * 1024

/**
 * Verifies the sender of a callback, and applies the in-flight limit, before the body is read. It uses a Fastify hook because Nest
 * guards run only after the body has been read, which would let anyone make the service buffer 256 KiB per connection.
 */
export class CallbackAuth {
  /**
   * With an inbox, no callback waits long, so the limit only bounds memory, and has room for the burst that a proxy releases after a
   * restart. Without one, it is about what the store can write in half a second, because in a longer queue every callback would time out.
   */
  private readonly callbackLimiter: ConcurrencyLimiter
  /**
   * Callbacks that ask for permission to perform an action (before-hooks) have their own limit. Otherwise, they could be blocked by
   * ordinary callbacks that are waiting for a slow store.
   */
  private readonly beforeHookLimiter = new ConcurrencyLimiter({ maxTotal: 2_000, maxWeight: 64 * mebibyte })
  /** Rate-limits clients that keep sending an invalid signature or the wrong secret in the URL path. */
  private readonly failedAttempts: FailedAuthLimiter
  private readonly verifySender: SenderVerifier
  private readonly pathSecrets: readonly string[]

  constructor(
    settings: Settings,
    logger: Logger,
    private readonly monitor: CallbackMonitor,
  ) {
    this.callbackLimiter = new ConcurrencyLimiter({
      maxTotal: settings.live.callbackInboxBytes > 0 ? 4_000 : 500,
      maxWeight: 32 * mebibyte,
    })
    this.verifySender = createSenderVerifier(settings.live)
    this.pathSecrets = [settings.live.callbackPathSecret, settings.live.previousCallbackPathSecret].filter((secret) => secret !== undefined)
    this.failedAttempts = createFailedAuthLimiter({
      onTooMany: (client) => logger.warn({ context: 'callbacks', client }, 'Too many callbacks with an invalid signature from one client'),
    })
  }

  /** Adds the hooks to the callback routes. Call it before Nest registers its routes. */
  install(fastify: FastifyInstance): void {
    fastify.decorateRequest('verifiedCallback')
    fastify.addHook('onRoute', (route) => {
      if (route.url.startsWith(callbackPath)) {
        route.onRequest = this.authenticate
        route.onError = this.countBodyError
      }
    })
  }

  private readonly authenticate: onRequestHookHandler = (request, reply, done) => {
    try {
      const sender = this.verifySender(request)
      this.monitor.recordVerified(request, sender.command)
      request.verifiedCallback = { sender, slot: this.acquireSlot(sender, request, reply), pathSecrets: this.pathSecrets }
    } catch (error) {
      if (!(error instanceof Problem)) {
        throw error
      }
      this.monitor.recordRejected(error, request)
      const isAuthFailure = error.status === 401 || error.status === 403
      void sendProblem(reply, isAuthFailure ? this.failedAttempts.recordFailure(request.ip, error) : error, callbackPath)
      return
    }
    // A trailing slash produces an empty `pathSecret` parameter. Remove it, because Nest responds with 404 to empty path parameters.
    delete (request.params as { pathSecret?: string }).pathSecret
    // Override the Content-Type. Callbacks must be accepted with any value, but Fastify rejects a malformed one.
    request.raw.headers['content-type'] = 'application/json'
    done()
  }

  /** Counts errors that occur while Fastify reads the body, such as an oversized body. `CallbackErrorFilter` never sees these errors. */
  private readonly countBodyError: onErrorHookHandler = (request, _reply, error, done) => {
    this.monitor.recordRejected(toProblem(error), request)
    done()
  }

  private acquireSlot(sender: VerifiedSender, request: FastifyRequest, reply: FastifyReply): ConcurrencySlot {
    const limiter = isBeforeHookCommand(sender.command) ? this.beforeHookLimiter : this.callbackLimiter
    const slot = limiter.tryAcquire({ weight: expectedBodyBytes(request) })
    if (!slot.acquired) {
      logAtDebugLevel(reply.raw)
      throw new Problem({ type: 'overloaded', detail: 'Too many concurrent callbacks. This callback was not recorded.' })
    }
    reply.raw.once('close', slot.release)
    return slot
  }
}

/** Estimates the size of the request body. If the body is compressed or has no Content-Length, it returns the maximum allowed size. */
const expectedBodyBytes = ({ headers }: FastifyRequest): number => {
  if (headers['content-encoding'] !== undefined) {
    return maxBodyBytes
  }
  return Math.min(maxBodyBytes, Number(headers['content-length'] ?? maxBodyBytes) || 0)
}
