import type { Provider } from '@nestjs/common'
import {
  createFailedAuthLimiter,
  createCredentialResolver,
  createSessionManager,
  loadAuthorizationCodeFlow,
  loadOidc,
  LOGGER,
  createThrottledReporter,
  SessionRenewer,
  type ApiKeys,
  type AuthorizationCodeFlow,
  type CredentialResolver,
  type Logger,
  type SessionManager,
  type Settings,
} from '#platform'
import { isSharedStore, type EventStore } from '#store'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { API_KEYS, EVENT_STORE, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { createSharedGrants } from './shared-grants.js'
import { SignInCookies } from './sign-in-cookies.js'
import { createSignOutRegistry } from './sign-out-registry.js'
import { CREDENTIAL_RESOLVER, OIDC_SIGN_IN, SESSION_MANAGER } from './tokens.js'

export interface OidcSignIn {
  readonly flow: AuthorizationCodeFlow
  readonly renewer: SessionRenewer
  readonly cookies: SignInCookies
}

/** Cookies are encrypted with a key derived from the signing key, because that secret is already shared by all instances. */
const cookieSecret = ({ privateKey }: SigningKey): Buffer => privateKey.export({ type: 'pkcs8', format: 'der' })

export const buildCredentialResolver = async (
  { oidc, keysInQuery }: Settings,
  apiKeys: ApiKeys | undefined,
  rootLogger: Logger,
): Promise<CredentialResolver> => {
  const logger = rootLogger.child({ context: 'auth' })
  const issuer = oidc && (await loadOidc()).createOidcVerifier(oidc.issuer, oidc.audience, oidc.permissionsClaim)
  const failedAuthLimiter = createFailedAuthLimiter({
    onTooMany: (client) => logger.warn({ client }, 'Too many invalid credentials from one client'),
  })
  const onRejected = createThrottledReporter((reason, client, count) =>
    logger.warn({ reason, client, count }, `Credential rejected: ${reason}`),
  )
  return createCredentialResolver(apiKeys, issuer, failedAuthLimiter, { keysInQuery, onRejected })
}

export const authProviders: Provider[] = [
  {
    provide: CREDENTIAL_RESOLVER,
    inject: [SETTINGS, API_KEYS, LOGGER],
    useFactory: buildCredentialResolver,
  },
  {
    provide: SESSION_MANAGER,
    inject: [SETTINGS, API_KEYS, SIGNING_KEY, EVENT_STORE, OIDC_SIGN_IN],
    useFactory: (
      { oidc, publicUrl }: Settings,
      apiKeys: ApiKeys | undefined,
      signingKey: SigningKey,
      store: EventStore,
      signIn: OidcSignIn | undefined,
    ): SessionManager =>
      createSessionManager({
        secret: cookieSecret(signingKey),
        apiKeys,
        signOuts: createSignOutRegistry(store),
        renewer: signIn?.renewer,
        oidc,
        publicUrl,
      }),
  },
  {
    provide: OIDC_SIGN_IN,
    inject: [SETTINGS, SIGNING_KEY, EVENT_STORE, LOGGER],
    useFactory: async (
      { oidc, oidcClient, publicUrl }: Settings,
      signingKey: SigningKey,
      store: EventStore,
      logger: Logger,
    ): Promise<OidcSignIn | undefined> => {
      if (!oidc || !oidcClient) {
        return undefined
      }
      const { createAuthorizationCodeFlow } = await loadAuthorizationCodeFlow()
      const flow = createAuthorizationCodeFlow({ ...oidc, client: oidcClient })
      return {
        flow,
        renewer: new SessionRenewer({
          refresh: flow.refresh,
          verify: (await loadOidc()).createOidcVerifier(oidc.issuer, oidc.audience, oidc.permissionsClaim).verify,
          sharedGrants: isSharedStore(store) ? createSharedGrants(store) : undefined,
          // The error's cause can contain tokens, so only its message is logged.
          onError: ({ message }) => logger.warn({ context: 'oidc' }, `Could not renew a session: ${message}`),
          onRefused: (reason) => logger.warn({ context: 'oidc' }, `A session ended, because its renewal was refused: ${reason}`),
        }),
        cookies: new SignInCookies(cookieSecret(signingKey), publicUrl),
      }
    },
  },
]
