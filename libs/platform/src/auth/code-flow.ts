import * as openid from 'openid-client'

interface CodeFlowOptions {
  readonly issuer: string
  readonly audience: string
  readonly client: { readonly id: string; readonly secret: string | undefined; readonly scope: string }
}

/** A secret of the browser that was sent to the issuer. */
export interface CodeFlowSecrets {
  readonly state: string
  readonly nonce: string
  readonly verifier: string
}

const timeoutSeconds = 5

/** An issuer that announces none takes `client_secret_basic` (OpenID Connect Discovery 1.0, section 3). */
const methodsOf = ({ token_endpoint_auth_methods_supported: announced = ['client_secret_basic'] }: openid.ServerMetadata) =>
  Object.entries({ client_secret_post: openid.ClientSecretPost, client_secret_basic: openid.ClientSecretBasic })
    .filter(([name]) => announced.includes(name))
    .map(([, method]) => method)

/** Signs people in at the issuer: authorization code flow with PKCE (RFC 6749, RFC 7636). The issuer is not asked before somebody wants to. */
export const createCodeFlow = ({ issuer, audience, client }: CodeFlowOptions) => {
  // The settings allow that for an issuer on this very machine alone.
  const execute = issuer.startsWith('http:') ? [openid.allowInsecureRequests] : []
  /** One for each client authentication that the issuer announces. */
  const discover = async (): Promise<readonly [openid.Configuration, ...openid.Configuration[]]> => {
    const found = await openid.discovery(new URL(issuer), client.id, client.secret, undefined, { timeout: timeoutSeconds, execute })
    const server = found.serverMetadata()
    const [first = found, ...others] = (client.secret ? methodsOf(server) : []).map((method) => {
      const configuration = new openid.Configuration(server, client.id, client.secret, method(client.secret))
      configuration.timeout = timeoutSeconds
      execute.forEach((allow) => allow(configuration))
      return configuration
    })
    return [first, ...others]
  }
  let found: ReturnType<typeof discover> | undefined
  const configurations = () =>
    (found ??= discover().catch((error: unknown) => {
      found = undefined
      throw error
    }))

  return {
    /** @returns where to send the browser, and what it is to keep meanwhile. @throws Error when the issuer cannot be asked */
    begin: async (redirectUri: string): Promise<{ address: string; secrets: CodeFlowSecrets }> => {
      const secrets = { state: openid.randomState(), nonce: openid.randomNonce(), verifier: openid.randomPKCECodeVerifier() }
      const address = openid.buildAuthorizationUrl((await configurations())[0], {
        redirect_uri: redirectUri,
        scope: `openid ${client.scope}`,
        // Some issuers make a token for an API only where it is named; the others ignore it.
        audience,
        state: secrets.state,
        nonce: secrets.nonce,
        code_challenge: await openid.calculatePKCECodeChallenge(secrets.verifier),
        code_challenge_method: 'S256',
      })
      return { address: address.href, secrets }
    },
    /**
     * @param cameBackTo the address that the issuer sent the browser to, with its query
     * @returns the access token, which nobody has checked yet
     * @throws Error when the issuer refuses, cannot be asked, or answers somebody else
     */
    finish: async (cameBackTo: URL, { state, nonce, verifier }: CodeFlowSecrets): Promise<string> => {
      const checks = { expectedState: state, expectedNonce: nonce, pkceCodeVerifier: verifier }
      const [first, ...others] = await configurations()
      const grant = async (configuration: openid.Configuration) =>
        (await openid.authorizationCodeGrant(configuration, cameBackTo, checks)).access_token
      // Of all that it announces, an issuer may take from this client only what was registered for it, as Ory Hydra does.
      return others.reduce((trying, next) => trying.catch((error) => (refusesClient(error) ? grant(next) : trying)), grant(first))
    },
  }
}
const refusesClient = ({ status, error }: { status?: number; error?: string }): boolean => status === 401 || error === 'invalid_client'

export type CodeFlow = ReturnType<typeof createCodeFlow>
