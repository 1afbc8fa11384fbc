import { decodeJwt } from 'jose'
import * as openid from 'openid-client'
import { readPersonName } from './access-token.js'
import { toIssuerError, type IssuerError } from './issuer-error.js'

interface CodeFlowOptions {
  readonly issuer: string
  readonly audience: string
  readonly client: { readonly id: string; readonly secret: string | undefined; readonly scope: string }
}

/** The values that the browser keeps while the user signs in at the issuer. They tie the issuer's response to that browser. */
export interface AuthorizationCodeFlowSecrets {
  readonly state: string
  readonly nonce: string
  readonly verifier: string
}

export interface IssuedTokens {
  /** The caller must still verify this token. */
  readonly accessToken: string
  readonly refreshToken: string | undefined
}

export interface SignInResult extends IssuedTokens {
  /** The person's name. Many issuers put it only in the ID token. */
  readonly name: string | undefined
}

const timeoutSeconds = 5

/**
 * An issuer may ignore `offline_access` without `prompt=consent` (OpenID Connect Core 1.0, section 11). Entra ID does not need the prompt,
 * and with it would turn away every user who may not give consent.
 */
const needsConsentPrompt = (issuer: string, scope: string): boolean =>
  scope.split(' ').includes('offline_access') && !/microsoftonline|^sts\.windows\.net$/.test(new URL(issuer).hostname)

/**
 * Returns the client authentication methods to try. If the issuer advertises none, the default is `client_secret_basic` (OpenID Connect
 * Discovery 1.0, section 3).
 */
const getAuthMethods = ({ token_endpoint_auth_methods_supported: advertised = ['client_secret_basic'] }: openid.ServerMetadata) =>
  Object.entries({ client_secret_post: openid.ClientSecretPost, client_secret_basic: openid.ClientSecretBasic })
    .filter(([name]) => advertised.includes(name))
    .map(([, method]) => method)

/**
 * Signs users in at the issuer, using the authorization code flow with PKCE (RFC 6749, RFC 7636). The issuer is not contacted until the
 * first sign-in.
 */
export const createAuthorizationCodeFlow = ({ issuer, audience, client }: CodeFlowOptions) => {
  // Allowing plain HTTP is safe here, because the settings accept an `http:` issuer only on this machine.
  const execute = issuer.startsWith('http:') ? [openid.allowInsecureRequests] : []

  /** Returns one configuration for each client authentication method that the issuer advertises. */
  const discover = async (): Promise<readonly [openid.Configuration, ...openid.Configuration[]]> => {
    const discovered = await openid.discovery(new URL(issuer), client.id, client.secret, undefined, { timeout: timeoutSeconds, execute })
    const server = discovered.serverMetadata()
    const [first = discovered, ...others] = (client.secret ? getAuthMethods(server) : []).map((method) => {
      const configuration = new openid.Configuration(server, client.id, client.secret, method(client.secret))
      configuration.timeout = timeoutSeconds
      execute.forEach((configure) => configure(configuration))
      return configuration
    })
    return [first, ...others]
  }

  let cachedDiscovery: ReturnType<typeof discover> | undefined
  const getConfigurations = () =>
    (cachedDiscovery ??= discover().catch((error: unknown) => {
      cachedDiscovery = undefined
      throw error
    }))

  const scope = `openid ${client.scope}`

  /**
   * Some issuers, such as Ory Hydra, advertise several methods but accept only the one registered for this client, so each is tried.
   * @param grant The authorization code or refresh token that `send` presents.
   */
  const requestTokens = async <Tokens>(
    grant: string | null,
    send: (configuration: openid.Configuration) => Promise<Tokens>,
  ): Promise<Tokens> => {
    const [first, ...others] = await getConfigurations()
    const attempt = (configuration: openid.Configuration): Promise<Tokens> =>
      send(configuration).catch(async (error: unknown) => Promise.reject(await toIssuerError(error, [grant, client.secret])))
    return others.reduce(
      (previous, next) => previous.catch((error) => (isClientRejected(error) ? attempt(next) : previous)),
      attempt(first),
    )
  }

  /**
   * Entra ID needs the scopes again if one registration is both the client and the API (AADSTS90009). Other issuers reject scopes that they
   * did not grant at first (RFC 6749, section 6).
   */
  const requestRenewal = (refreshToken: string) => {
    const send = (parameters: Record<string, string>) =>
      requestTokens(refreshToken, (configuration) => openid.refreshTokenGrant(configuration, refreshToken, parameters))
    return send({ scope }).catch((error: IssuerError) => (error.code === 'invalid_scope' ? send({}) : Promise.reject(error)))
  }

  return {
    /**
     * Starts a sign-in.
     * @param forcesLogin Makes the issuer ask who is signing in, even if it still has a session in this browser.
     * @returns the URL to redirect the browser to, and the secrets that the browser must keep until the issuer redirects it back.
     * @throws Error if the issuer is unreachable.
     */
    begin: async (redirectUri: string, forcesLogin = false): Promise<{ url: string; secrets: AuthorizationCodeFlowSecrets }> => {
      const secrets = { state: openid.randomState(), nonce: openid.randomNonce(), verifier: openid.randomPKCECodeVerifier() }
      const [configuration] = await getConfigurations()
      const prompt = [forcesLogin && 'login', needsConsentPrompt(issuer, client.scope) && 'consent'].filter(Boolean).join(' ')
      const url = openid.buildAuthorizationUrl(configuration, {
        redirect_uri: redirectUri,
        scope,
        ...(prompt !== '' && { prompt }),
        // Some identity providers require `audience` before they issue an access token for an API. The others ignore this parameter.
        audience,
        state: secrets.state,
        nonce: secrets.nonce,
        code_challenge: await openid.calculatePKCECodeChallenge(secrets.verifier),
        code_challenge_method: 'S256',
      })
      return { url: url.href, secrets }
    },
    /**
     * Completes a sign-in by exchanging the authorization code for an access token.
     * @param callbackUrl The URL that the issuer redirected the browser to, including its query string.
     * @throws Error if the issuer rejects the code, is unreachable, or sends a response that belongs to another sign-in.
     */
    finish: async (callbackUrl: URL, { state, nonce, verifier }: AuthorizationCodeFlowSecrets): Promise<SignInResult> => {
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
      const tokens = await requestTokens(callbackUrl.searchParams.get('code'), (configuration) =>
        openid.authorizationCodeGrant(configuration, callbackUrl, checks),
      )
      if (tokens.access_token.split('.').length !== 3) {
        throw new Error('The identity provider returned an access token that is not a JWT. Check that OIDC_AUDIENCE is registered there')
      }
      const name = readPersonName(decodeJwt(tokens.access_token), tokens.claims() ?? {})
      return { accessToken: tokens.access_token, refreshToken: tokens.refresh_token, name }
    },
    /**
     * Exchanges a refresh token for new tokens.
     * @returns the issuer's reason if it rejects the token, as it does for a disabled user.
     * @throws Error if a later attempt may succeed.
     */
    refresh: async (refreshToken: string): Promise<IssuedTokens | { readonly refused: string }> => {
      try {
        const tokens = await requestRenewal(refreshToken)
        return { accessToken: tokens.access_token, refreshToken: tokens.refresh_token ?? refreshToken }
      } catch (error) {
        const { code, status, message } = error as IssuerError
        if (code !== undefined && status !== undefined && status <= 403 && code !== 'invalid_client') {
          return { refused: message }
        }
        throw error
      }
    },
  }
}

const isClientRejected = ({ status, code }: IssuerError): boolean => status === 401 || code === 'invalid_client'

export type AuthorizationCodeFlow = ReturnType<typeof createAuthorizationCodeFlow>
