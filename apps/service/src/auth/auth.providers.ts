import type { Provider } from '@nestjs/common'
import {
  createFailedAuthLimiter,
  createCredentialResolver,
  createSealedCookie,
  createSessionManager,
  loadAuthorizationCodeFlow,
  loadOidc,
  LOGGER,
  createThrottledReporter,
  type ApiKeys,
  type AuthorizationCodeFlow,
  type AuthorizationCodeFlowSecrets,
  type CredentialResolver,
  type Logger,
  type SealedCookie,
  type SessionManager,
  type Settings,
} from '#platform'
import type { EventStore } from '#store'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { API_KEYS, EVENT_STORE, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { createSignOutRegistry } from './sign-out-registry.js'
import { CREDENTIAL_RESOLVER, OIDC_SIGN_IN, SESSION_MANAGER } from './tokens.js'

export interface OidcSignIn {
  readonly flow: AuthorizationCodeFlow
  /** Stores the sign-in state while the user is at the identity provider. `to` is the path to open after signing in. */
  readonly pendingCookie: SealedCookie<AuthorizationCodeFlowSecrets & { readonly to: string }>
}

/** Cookies are encrypted with a key derived from the signing key, because that secret is already shared by all instances. */
const cookieSecret = ({ privateKey }: SigningKey): Buffer => privateKey.export({ type: 'pkcs8', format: 'der' })

export const buildCredentialResolver = async (
  { oidc, keysInQuery }: Settings,
  apiKeys: ApiKeys | undefined,
  rootLogger: Logger,
): Promise<CredentialResolver> => {
  const logger = rootLogger.child({ context: 'auth' })
  const issuer = oidc && (await loadOidc()).createOidcVerifier(oidc.issuer, oidc.audience)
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
    inject: [SETTINGS, API_KEYS, SIGNING_KEY, EVENT_STORE],
    useFactory: ({ oidc, publicUrl }: Settings, apiKeys: ApiKeys | undefined, signingKey: SigningKey, store: EventStore): SessionManager =>
      createSessionManager({ secret: cookieSecret(signingKey), apiKeys, signOuts: createSignOutRegistry(store), oidc, publicUrl }),
  },
  {
    provide: OIDC_SIGN_IN,
    inject: [SETTINGS, SIGNING_KEY],
    useFactory: async ({ oidc, oidcClient, publicUrl }: Settings, signingKey: SigningKey): Promise<OidcSignIn | undefined> => {
      if (!oidc || !oidcClient) {
        return undefined
      }
      const { createAuthorizationCodeFlow } = await loadAuthorizationCodeFlow()
      return {
        flow: createAuthorizationCodeFlow({ ...oidc, client: oidcClient }),
        // Use SameSite=Lax, because the browser must send this cookie when the identity provider redirects back.
        pendingCookie: createSealedCookie({ name: 'room-ledger-sign-in', sameSite: 'Lax', secret: cookieSecret(signingKey), publicUrl }),
      }
    },
  },
]
