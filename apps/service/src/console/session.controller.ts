import { Body, Controller, Delete, Get, HttpCode, Post, Req, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { invalid, Public, type Session } from '#platform'
import { OptionalText } from '../http/fields.js'
import { FeedServices, SigningIn } from '../parts.js'
import { version } from '../package.js'

class SignInBody {
  @OptionalText(1_000, 'The secret of an API key.') apiKey?: string
  @OptionalText(16_000, 'An access token, in the place of an API key.') token?: string
}

const presentSession = ({ about: { sandbox, sdkAppId, store }, oidc }: SigningIn, publicUrl: string, session: Session | undefined) => ({
  sandbox,
  oidc: oidc !== undefined,
  user: session ? presentUser(session) : null,
  service: session ? { version, sdkAppId, store, publicUrl } : null,
})
const presentUser = ({ kind, id, scopes, mayActFor, expiresAt }: Session) => ({
  kind,
  id,
  scopes: scopes as readonly string[],
  mayActFor,
  expiresAt: new Date(expiresAt).toISOString(),
})

/** The user of the console. `oidc`: signing in with an account of the issuer is possible. `service`: null unless signed in. */
interface SessionState extends ReturnType<typeof presentSession> {}

@ApiTags('console')
@Public()
@Controller('session')
export class SessionController {
  constructor(
    private readonly signingIn: SigningIn,
    private readonly feedServices: FeedServices,
  ) {}

  @Get()
  @ApiOperation({ summary: 'Who has signed in to the console, by the cookie of the session' })
  getSession(@Req() request: FastifyRequest): SessionState {
    return this.describe(this.signingIn.sessions.find(request))
  }

  @Post()
  @HttpCode(200)
  @ApiOperation({
    summary: 'Sign in: begins a session of at most 12 hours',
    description:
      'Takes either `apiKey` or `token`. The cookie counts like that credential wherever no `Authorization` is sent; what changes something must come from a page of this service (`Origin`, or `Sec-Fetch-Site`).',
  })
  async signIn(
    @Body() { apiKey, token }: SignInBody,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SessionState> {
    const { identify, sessions } = this.signingIn
    sessions.refuseForeign(request)
    if ((apiKey === undefined) === (token === undefined)) throw invalid('apiKey', 'or token must be there, and not both')
    const credential = await identify({ client: request.ip, authorization: `Bearer ${apiKey ?? token}` })
    return this.describe(sessions.begin(request, reply, credential))
  }

  @Delete()
  @HttpCode(204)
  @ApiOperation({ summary: 'Sign out' })
  signOut(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): void {
    this.signingIn.sessions.refuseForeign(request)
    this.signingIn.sessions.end(request, reply)
  }

  private describe(session: Session | undefined): SessionState {
    return presentSession(this.signingIn, this.feedServices.address.url, session)
  }
}
