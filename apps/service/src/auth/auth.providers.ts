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
  provide,
  type ApiKeys,
  type CredentialResolver,
  type Logger,
  type Settings,
} from '#platform'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { API_KEYS, EVENT_STORE, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { createSharedGrants } from './shared-grants.js'
import { SignInCookies } from './sign-in-cookies.js'
import { createSignOutRegistry } from './sign-out-registry.js'
import { CREDENTIAL_RESOLVER, OIDC_SIGN_IN, SESSION_MANAGER } from './tokens.js'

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
  provide(CREDENTIAL_RESOLVER, { settings: SETTINGS, apiKeys: API_KEYS, logger: LOGGER }, ({ settings, apiKeys, logger }) =>
    buildCredentialResolver(settings, apiKeys, logger),
  ),
  provide(
    SESSION_MANAGER,
    { settings: SETTINGS, apiKeys: API_KEYS, signingKey: SIGNING_KEY, store: EVENT_STORE, signIn: OIDC_SIGN_IN },
    ({ settings: { oidc, publicUrl }, apiKeys, signingKey, store, signIn }) =>
      createSessionManager({
        secret: cookieSecret(signingKey),
        apiKeys,
        signOuts: createSignOutRegistry(store),
        renewer: signIn?.renewer,
        oidc,
        publicUrl,
      }),
  ),
  provide(
    OIDC_SIGN_IN,
    { settings: SETTINGS, signingKey: SIGNING_KEY, store: EVENT_STORE, logger: LOGGER },
    async ({ settings: { oidc, oidcClient, publicUrl }, signingKey, store, logger }) => {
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
          sharedGrants: store.isShared ? createSharedGrants(store) : undefined,
          // The error's cause can contain tokens, so only its message is logged.
          onError: ({ message }) => logger.warn({ context: 'oidc' }, `Could not renew a session: ${message}`),
          onRefused: (reason) => logger.warn({ context: 'oidc' }, `A session ended, because its renewal was refused: ${reason}`),
        }),
        cookies: new SignInCookies(cookieSecret(signingKey), publicUrl),
      }
    },
  ),
]
