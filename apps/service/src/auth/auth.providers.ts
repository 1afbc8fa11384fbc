import type { Provider } from '@nestjs/common'
import {
  createFailedAttempts,
  createIdentify,
  createSealedCookie,
  createSessions,
  loadCodeFlow,
  loadOidc,
  LOGGER,
  onceAMinute,
  type ApiKeys,
  type CodeFlow,
  type FlowSecrets,
  type Identify,
  type Logger,
  type SealedCookie,
  type Sessions,
  type Settings,
} from '#platform'
import type { SigningKey } from '../infrastructure/signing-key.js'
import { API_KEYS, SETTINGS, SIGNING_KEY } from '../infrastructure/tokens.js'
import { IDENTIFY, OIDC_SIGN_IN, SESSIONS } from './tokens.js'

export interface OidcSignIn {
  readonly flow: CodeFlow
  /** Holds the state of a sign-in while the browser is at the issuer. `to` is the path to open afterward. */
  readonly pendingCookie: SealedCookie<FlowSecrets & { readonly to: string }>
}

/** Cookies are encrypted with a key derived from the signing key, which all instances share and nobody else has. */
const cookieSecret = ({ privateKey }: SigningKey): Buffer => privateKey.export({ type: 'pkcs8', format: 'der' })

export const authProviders: Provider[] = [
  {
    provide: IDENTIFY,
    inject: [SETTINGS, API_KEYS, LOGGER],
    useFactory: async ({ oidc, keysInQuery }: Settings, apiKeys: ApiKeys | undefined, rootLogger: Logger): Promise<Identify> => {
      const logger = rootLogger.child({ context: 'auth' })
      const issuer = oidc && (await loadOidc()).createOidc(oidc.issuer, oidc.audience)
      const failedAttempts = createFailedAttempts({
        onTooMany: (client) => logger.warn({ client }, 'Too many invalid credentials from one client'),
      })
      const onRefused = onceAMinute((reason, client, count) => logger.warn({ reason, client, count }, `Credential rejected: ${reason}`))
      return createIdentify(apiKeys, issuer, failedAttempts, { keysInQuery, onRefused })
    },
  },
  {
    provide: SESSIONS,
    inject: [SETTINGS, API_KEYS, SIGNING_KEY],
    useFactory: ({ oidc, publicUrl }: Settings, apiKeys: ApiKeys | undefined, signingKey: SigningKey): Sessions =>
      createSessions({ secret: cookieSecret(signingKey), apiKeys, oidc, publicUrl }),
  },
  {
    provide: OIDC_SIGN_IN,
    inject: [SETTINGS, SIGNING_KEY],
    useFactory: async ({ oidc, oidcClient, publicUrl }: Settings, signingKey: SigningKey): Promise<OidcSignIn | undefined> => {
      if (!oidc || !oidcClient) {
        return undefined
      }
      const { createCodeFlow } = await loadCodeFlow()
      return {
        flow: createCodeFlow({ ...oidc, client: oidcClient }),
        // Lax, because the browser must send this cookie when it returns from the issuer's site.
        pendingCookie: createSealedCookie({ name: 'room-ledger-sign-in', sameSite: 'Lax', secret: cookieSecret(signingKey), publicUrl }),
      }
    },
  },
]
