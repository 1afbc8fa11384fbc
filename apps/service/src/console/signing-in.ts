import { createSealedCookie, createSessions, loadCodeFlow, type ApiKeys, type FlowSecrets, type Identify, type Settings } from '#platform'
import type { Signing } from '../audit/open-signing.js'

interface SigningInParts {
  readonly settings: Settings
  readonly apiKeys: ApiKeys | undefined
  readonly identify: Identify
  /** All instances have its key in common, and nobody else has it: sessions are sealed with a key that is derived from it. */
  readonly signing: Signing
}

/** Sign-in of browsers, and the console's view of the service. */
export const createSigningIn = async ({ settings, apiKeys, identify, signing }: SigningInParts) => {
  const { oidc, oidcClient, publicUrl, sandbox, live, eventStore } = settings
  const secret = signing.privateKey.export({ type: 'pkcs8', format: 'der' })
  const flow = oidc && oidcClient && (await loadCodeFlow()).createCodeFlow({ ...oidc, client: oidcClient })
  return {
    identify,
    sessions: createSessions({ secret, apiKeys, oidc, publicUrl }),
    /** For people with an account of the issuer. `pending`: the cookie that their browser keeps while they are there. */
    oidc: flow && {
      flow,
      // The browser comes back from the issuer's site.
      pending: createSealedCookie<FlowSecrets & { readonly to: string }>({
        name: 'room-ledger-sign-in',
        sameSite: 'Lax',
        secret,
        publicUrl,
      }),
    },
    about: { sandbox, sdkAppId: live.sdkAppId, store: eventStore.kind },
  }
}
