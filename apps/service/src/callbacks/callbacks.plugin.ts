import type { FastifyPluginAsync, FastifyReply, FastifyRequest } from 'fastify'
import type { Forwarding } from '#feed/deliveries'
import type { CallbackReceiver } from '#ledger'
import { callbackAcknowledgement, callbackPath, testCommand, type VerifiedSender } from '#live-engine'
import { bodyLimit, logQuietly, Problem, sendProblem, toProblem, type FailedAttempts, type Settings } from '#platform'
import { isBeforeHook, isBeforeHookCommand } from '#room'
import { beforeHookLimits, createAdmission, createRounds, createSenderCheck, type Admission, type Place } from './admission.js'
import type { BeforeHookService } from './before-hook-service.js'
import type { CallbackMonitor } from './callback-monitor.js'
import { headersOf, queryOf } from './request-snapshot.js'
import { unpackBody } from './unpack-body.js'

declare module 'fastify' {
  interface FastifyRequest {
    /** Set when the sender of a callback has been checked. */
    callback: { readonly sender: VerifiedSender; readonly place: Place }
  }
}

export interface CallbackRouteParts {
  readonly live: Settings['live']
  readonly receive: CallbackReceiver['receive']
  readonly admission: Admission
  /** Limits how often a client may send a wrong `Sign` or path secret. */
  readonly failedAttempts: FailedAttempts
  readonly monitor: Pick<CallbackMonitor, 'received' | 'refused'>
  readonly forwarding: Pick<Forwarding, 'targets' | 'passOn'>
  readonly beforeHooks: Pick<BeforeHookService, 'handle'>
  /** Called during the request, with the operation that caused the fact. */
  readonly onCause: ((operationId: string) => void) | undefined
}

/** About twenty milliseconds of work, and enough callbacks to share a commit. */
const perRound = 32

const acknowledgement = JSON.stringify(callbackAcknowledgement)

/**
 * The routes for the vendor's callbacks. The sender is checked before its body is read, and the Content-Type is ignored. The answer is
 * sent when the fact is on disk.
 */
export const callbackRoutes = (parts: CallbackRouteParts): FastifyPluginAsync => {
  const { live, receive, admission, failedAttempts, monitor, forwarding, beforeHooks, onCause } = parts
  const beforeHookAdmission = createAdmission(beforeHookLimits)
  const checkSender = createSenderCheck(live)
  const nextRound = createRounds(perRound)

  return async (fastify) => {
    fastify.decorateRequest('callback')
    fastify.removeAllContentTypeParsers()
    fastify.addContentTypeParser('application/json', { parseAs: 'buffer', bodyLimit }, (_request, body, done) => done(null, body))

    const admit = (request: FastifyRequest, reply: FastifyReply): void => {
      const sender = checkSender(request)
      const limiter = isBeforeHookCommand(sender.command) ? beforeHookAdmission : admission
      const place = limiter.enter(bytesToCome(request))
      if (!place) {
        logQuietly(reply.raw)
        throw new Problem({ type: 'overloaded', detail: 'Too many callbacks at once. This one was not recorded.' })
      }
      reply.raw.once('close', place.leave)
      request.callback = { sender, place }
      // Fastify would refuse an invalid type, but the type of a callback does not matter.
      request.raw.headers['content-type'] = 'application/json'
    }
    fastify.addHook('onRequest', (request, reply, done) => {
      try {
        admit(request, reply)
      } catch (error) {
        if (!(error instanceof Problem)) throw error
        monitor.refused(error, request)
        const isWrong = error.status === 401 || error.status === 403
        return void sendProblem(reply, isWrong ? failedAttempts.count(request.ip, error) : error, callbackPath)
      }
      done()
    })
    // Errors in the body, and an unavailable store.
    fastify.addHook('onError', (request, _reply, error, done) => {
      monitor.refused(toProblem(error), request)
      done()
    })

    for (const url of [callbackPath, `${callbackPath}/:pathSecret`])
      fastify.post(url, { config: { unbounded: true } }, async (request, reply) => {
        const { sender, place } = request.callback
        if (sender.command === testCommand) {
          monitor.received({ kind: 'test' }, testCommand, request.ip)
          return { ...callbackAcknowledgement, ReceivedFrom: request.ip }
        }
        const sent = Buffer.isBuffer(request.body) ? request.body : Buffer.alloc(0)
        const encoding = request.headers['content-encoding']
        const body = encoding === undefined ? sent : await unpackBody(sent, encoding)
        if (isBeforeHook(sender.command, body.toString())) {
          const { result, response } = await place.during(
            beforeHooks.handle({
              callback: { ...sender, receivedFrom: request.ip, body },
              original: { query: queryOf(request.raw), headers: headersOf(request.raw), body: sent },
              requestId: request.id,
            }),
          )
          monitor.received({ kind: result }, sender.command, request.ip)
          return reply.status(response.status).headers(response.headers).send(response.body)
        }
        await nextRound()
        const came = forwarding.targets.length > 0 ? { query: queryOf(request.raw), headers: headersOf(request.raw) } : undefined
        const kept = came && (body === sent ? came : { ...came, packed: sent.toString('base64') })
        const receipt = await place
          .during(receive({ ...sender, receivedFrom: request.ip, body, request: kept }))
          .catch((error: unknown) => {
            // The vendor may not send it again, so the backends get it at least.
            if (came) forwarding.passOn({ ...came, body: sent })
            throw error
          })
        if (receipt.kind === 'refused') throw new Problem({ type: 'invalid-request', detail: `The body cannot be used: ${receipt.why}.` })
        monitor.received(receipt, sender.command, request.ip)
        if (came && receipt.kind === 'ignored') forwarding.passOn({ ...came, body: sent })
        if (receipt.kind === 'recorded') {
          void reply.header('Ledger-Position', receipt.position)
          if (receipt.operationId !== undefined) onCause?.(receipt.operationId)
        }
        return reply.type('application/json; charset=utf-8').send(acknowledgement)
      })
  }
}

/** Bytes of memory to reserve for the body. A compressed one may grow to the limit. */
const bytesToCome = ({ headers }: FastifyRequest): number =>
  headers['content-encoding'] === undefined ? Math.min(bodyLimit, Number(headers['content-length'] ?? bodyLimit) || 0) : bodyLimit
