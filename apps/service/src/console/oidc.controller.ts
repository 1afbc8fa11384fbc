import { Controller, Get, Logger, Query, Req, Res } from '@nestjs/common'
import { ApiExcludeController } from '@nestjs/swagger'
import { Matches } from 'class-validator'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { type FlowSecrets, onceAMinute, Problem, Public } from '#platform'
import { html } from '../http/html.js'
import { OptionalText } from '../http/fields.js'
import { FeedServices, SigningIn } from '../parts.js'

interface Next {
  readonly address: string
  /** Goes on without a click. */
  readonly byItself?: boolean
}

/**
 * A page between the issuer's and the console. A redirect would not do: the browser would count the next request as the issuer's, and
 * send it without the cookie of the session.
 */
const redirectPage = (reply: FastifyReply, status: number, text: string, { address, byItself = false }: Next): FastifyReply => {
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Room Ledger</title>${byItself && html`<meta http-equiv="refresh" content="0; url=${address}">`}</head>
<body><p>${text}</p><p><a href="${address}">Go on to Room Ledger</a></p></body></html>
`
  return reply.status(status).type('text/html; charset=utf-8').send(page.text)
}

/** Milliseconds that a person may take at the issuer. */
const maxSignInMs = 10 * 60_000

class BeginQuery {
  @OptionalText(2_000, 'A path of this service, to go on to.')
  @Matches(/^\/(?![/\\])/, { message: 'to must be a path of this service, such as /rooms' })
  to?: string
}

/** Browsers come here by themselves to sign in with an account of the issuer: no calls for programs. */
@ApiExcludeController()
@Public()
@Controller('session/oidc')
export class OidcController {
  private readonly logger = new Logger('oidc')
  private readonly report = onceAMinute((reason, client, count) =>
    this.logger.warn(`signing in did not work: ${reason}. From ${client}; ${count} since this was last logged`),
  )

  constructor(
    private readonly signingIn: SigningIn,
    private readonly feedServices: FeedServices,
  ) {}

  @Get()
  async begin(@Query() { to = '/' }: BeginQuery, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const { flow, pending } = this.oidc
    const { address, secrets } = await flow.begin(this.returnAddress).catch((error: unknown) => {
      this.report((error as Error).message, request.ip)
      throw new Problem({ type: 'issuer-unavailable', detail: 'The issuer cannot be asked where to sign in at the moment.' })
    })
    pending.write(request, reply, { ...secrets, to }, Date.now() + maxSignInMs)
    await reply.redirect(address, 302)
  }

  @Get('callback')
  async finish(
    @Query() query: Readonly<Record<string, string>>,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { pending } = this.oidc
    const kept = pending.read(request)?.value
    pending.remove(request, reply)
    try {
      if (!kept) throw refuse('It took too long, or began in another browser or at another address of this service.')
      const token = await this.fetchToken(query, kept, request.ip)
      const credential = await this.signingIn.identify({ client: request.ip, authorization: `Bearer ${token}` })
      this.signingIn.sessions.begin(request, reply, credential)
      await redirectPage(reply, 200, 'You are signed in.', { address: `${this.feedServices.address.url}${kept.to}`, byItself: true })
    } catch (error) {
      if (!(error instanceof Problem)) throw error
      await redirectPage(reply, error.status, `Signing in did not work. ${error.message}`, { address: `${this.feedServices.address.url}/` })
    }
  }

  private async fetchToken(query: Readonly<Record<string, string>>, kept: FlowSecrets, client: string): Promise<string> {
    const token = await this.oidc.flow
      .finish(new URL(`${this.returnAddress}?${new URLSearchParams(query)}`), kept)
      .catch((error: Error & { error?: string }) => {
        this.report(error.message, client)
        throw refuse(`Reason: ${error.error ?? error.message}.`)
      })
    if (token.split('.').length === 3) return token
    throw refuse('The issuer gave an access token that is no JWT: OIDC_AUDIENCE may not be known there.')
  }

  private get oidc(): NonNullable<SigningIn['oidc']> {
    const { oidc } = this.signingIn
    if (!oidc)
      throw new Problem({ type: 'not-found', detail: 'Signing in with an account of the issuer needs the setting OIDC_CLIENT_ID.' })
    return oidc
  }

  private get returnAddress(): string {
    return `${this.feedServices.address.url}/session/oidc/callback`
  }
}

const refuse = (detail: string): Problem => new Problem({ type: 'unauthorized', detail })
