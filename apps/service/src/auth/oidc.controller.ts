import { Controller, Get, Inject, Query, Req, Res } from '@nestjs/common'
import { ApiExcludeController } from '@nestjs/swagger'
import type { FastifyReply, FastifyRequest } from 'fastify'
import {
  LOGGER,
  createThrottledReporter,
  Problem,
  Public,
  type AuthorizationCodeFlowSecrets,
  type CredentialResolver,
  type Logger,
  type SessionManager,
  type SignInResult,
} from '#platform'
import { html } from '../common/html.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { StartOidcSignInDto } from './dto/begin-oidc.dto.js'
import { CREDENTIAL_RESOLVER, OIDC_SIGN_IN, SESSION_MANAGER, type OidcSignIn } from './tokens.js'

/** The OIDC authorization code flow for the console. Only browsers use these routes, so they are not in the API description. */
@ApiExcludeController()
@Public()
@Controller('session/oidc')
export class OidcController {
  private readonly logFailure = createThrottledReporter((reason, client, count) =>
    this.logger.warn({ context: 'oidc', reason, client, count }, `Sign-in failed: ${reason}`),
  )

  constructor(
    @Inject(OIDC_SIGN_IN) private readonly oidcSignIn: OidcSignIn | undefined,
    @Inject(CREDENTIAL_RESOLVER) private readonly identify: CredentialResolver,
    @Inject(SESSION_MANAGER) private readonly sessions: SessionManager,
    @Inject(LOGGER) private readonly logger: Logger,
    private readonly publicUrl: PublicUrl,
  ) {}

  @Get()
  async begin(@Query() { to = '/' }: StartOidcSignInDto, @Req() request: FastifyRequest, @Res() reply: FastifyReply): Promise<void> {
    const { flow, cookies } = this.requireOidc()
    const { url: authorizationUrl, secrets } = await flow.begin(this.redirectUri, cookies.hasSignedOut(request)).catch((error: unknown) => {
      this.logFailure((error as Error).message, request.ip)
      throw new Problem({ type: 'issuer-unavailable', detail: 'Could not reach the identity provider. Try again shortly.' })
    })
    await cookies.addPending(request, reply, { ...secrets, to })
    await reply.redirect(authorizationUrl, 302)
  }

  @Get('callback')
  async finish(
    @Query() query: Readonly<Record<string, string>>,
    @Req() request: FastifyRequest,
    @Res() reply: FastifyReply,
  ): Promise<void> {
    const { cookies } = this.requireOidc()
    const pending = await cookies.takePending(request, reply, String(query['state']))
    try {
      if (!pending) {
        throw unauthorized(
          'The sign-in expired, or it was started in a different browser or at a different URL of this service. Try again.',
        )
      }
      const { accessToken, refreshToken, name } = await this.exchangeCode(query, pending, request.ip)
      const credential = { ...(await this.identify({ client: request.ip, authorization: `Bearer ${accessToken}` })), name }
      if (refreshToken === undefined) {
        await this.sessions.begin(request, reply, credential)
      } else {
        await this.sessions.beginRenewable(request, reply, credential, refreshToken)
      }
      cookies.forgetSignOut(request, reply)
      await sendResultPage(reply, 200, 'You are signed in.', `${this.publicUrl.value}${pending.to}`)
    } catch (error) {
      if (!(error instanceof Problem)) {
        throw error
      }
      await sendResultPage(reply, error.status, `Sign-in failed. ${error.message}`, `${this.publicUrl.value}/`)
    }
  }

  private exchangeCode(
    query: Readonly<Record<string, string>>,
    secrets: AuthorizationCodeFlowSecrets,
    clientIp: string,
  ): Promise<SignInResult> {
    const callbackUrl = new URL(`${this.redirectUri}?${new URLSearchParams(query)}`)
    const { flow } = this.requireOidc()
    return flow.finish(callbackUrl, secrets).catch((error: Error & { code?: string }) => {
      this.logFailure(error.message, clientIp)
      throw unauthorized(`Reason: ${error.code ?? error.message}.`)
    })
  }

  private requireOidc(): OidcSignIn {
    if (!this.oidcSignIn) {
      throw new Problem({ type: 'not-found', detail: 'Single sign-on is not configured. Set OIDC_CLIENT_ID to enable it.' })
    }
    return this.oidcSignIn
  }

  private get redirectUri(): string {
    return `${this.publicUrl.value}/session/oidc/callback`
  }
}

const unauthorized = (detail: string): Problem => new Problem({ type: 'unauthorized', detail })

/**
 * Sends a page that links to the console and, after a successful sign-in, opens it. An HTTP redirect would not work: the browser would
 * treat the next request as coming from the issuer's site and omit the SameSite=Strict session cookie.
 */
const sendResultPage = (reply: FastifyReply, status: number, message: string, nextUrl: string): FastifyReply => {
  const refresh = status === 200 && html`<meta http-equiv="refresh" content="0; url=${nextUrl}">`
  const page = html`<!doctype html>
<html lang="en"><head><meta charset="utf-8"><title>Room Ledger</title>${refresh}</head>
<body><p>${message}</p><p><a href="${nextUrl}">Go on to Room Ledger</a></p></body></html>
`
  return reply.status(status).type('text/html; charset=utf-8').send(page.text)
}
