import { Body, Controller, Delete, Get, HttpCode, Inject, Post, Req, Res } from '@nestjs/common'
import { ApiOperation, ApiTags } from '@nestjs/swagger'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { invalidFieldProblem, Problem, Public, type CredentialResolver, type Session, type SessionManager, type Settings } from '#platform'
import { version } from '../common/package-files.js'
import { PublicUrl } from '../infrastructure/public-url.js'
import { SETTINGS } from '../infrastructure/tokens.js'
import { SignInDto } from './dto/sign-in.dto.js'
import { CREDENTIAL_RESOLVER, OIDC_SIGN_IN, SESSION_MANAGER, type OidcSignIn } from './tokens.js'

/** Who is signed in to the console. */
interface SessionState {
  readonly sandbox: boolean
  /** Whether users can sign in through an OIDC issuer. */
  readonly oidc: boolean
  readonly user: ReturnType<typeof presentUser> | null
  /** Details about this service. Null unless a user is signed in. */
  readonly service: { version: string; sdkAppId: number; store: Settings['eventStore']['kind']; publicUrl: string } | null
}

const presentUser = ({ kind, id, name, scopes, mayActFor, expiresAt }: Session) => ({
  kind,
  id,
  ...(name !== undefined && { name }),
  scopes: scopes as readonly string[],
  mayActFor,
  expiresAt: new Date(expiresAt).toISOString(),
})

@ApiTags('console')
@Public()
@Controller('session')
export class SessionController {
  constructor(
    @Inject(SETTINGS) private readonly settings: Settings,
    @Inject(CREDENTIAL_RESOLVER) private readonly identify: CredentialResolver,
    @Inject(SESSION_MANAGER) private readonly sessions: SessionManager,
    @Inject(OIDC_SIGN_IN) private readonly oidcSignIn: OidcSignIn | undefined,
    private readonly publicUrl: PublicUrl,
  ) {}

  @Get()
  @ApiOperation({ summary: 'Get the current console session' })
  async getSession(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<SessionState> {
    // While the issuer is unavailable, the console must still offer to sign in with an API key.
    const session = await this.sessions
      .find(request, reply)
      .catch((error: unknown) => (error instanceof Problem ? undefined : Promise.reject(error)))
    return this.presentSession(session)
  }

  @Post()
  @HttpCode(200)
  @ApiOperation({
    summary: 'Sign in for up to 12 hours',
    description:
      'Send either `apiKey` or `token`. The session cookie then authenticates requests that have no `Authorization` header, with the same permissions. Write requests must come from the same origin, which is checked using `Origin` or `Sec-Fetch-Site`.',
  })
  async signIn(
    @Body() { apiKey, token }: SignInDto,
    @Req() request: FastifyRequest,
    @Res({ passthrough: true }) reply: FastifyReply,
  ): Promise<SessionState> {
    this.sessions.rejectCrossSite(request)
    if ((apiKey === undefined) === (token === undefined)) {
      throw invalidFieldProblem('apiKey', 'or token is required, but not both')
    }
    const credential = await this.identify({ client: request.ip, authorization: `Bearer ${apiKey ?? token}` })
    return this.presentSession(await this.sessions.begin(request, reply, credential))
  }

  @Delete()
  @HttpCode(204)
  @ApiOperation({ summary: 'Sign out' })
  async signOut(@Req() request: FastifyRequest, @Res({ passthrough: true }) reply: FastifyReply): Promise<void> {
    this.sessions.rejectCrossSite(request)
    await this.oidcSignIn?.cookies.noteSignOut(request, reply)
    await this.sessions.end(request, reply)
  }

  private presentSession(session: Session | undefined): SessionState {
    const { sandbox, live, eventStore } = this.settings
    return {
      sandbox,
      oidc: this.oidcSignIn !== undefined,
      user: session ? presentUser(session) : null,
      service: session ? { version, sdkAppId: live.sdkAppId, store: eventStore.kind, publicUrl: this.publicUrl.value } : null,
    }
  }
}
