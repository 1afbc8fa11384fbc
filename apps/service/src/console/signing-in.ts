import { createSealedCookie, createSessions, loadCodeFlow, type ApiKeys, type Identify, type Settings } from '#platform'
import type { Signing } from '../audit/open-signing.js'
import type { SigningIn } from '../parts.js'

export interface SigningInParts {
  readonly settings: Settings
  readonly apiKeys: ApiKeys | undefined
  readonly identify: Identify
  /** All instances have its key in common, and nobody else has it: sessions are sealed with a key that is derived from it. */
  readonly signing: Signing
}

export const createSigningIn = async ({ settings, apiKeys, identify, signing }: SigningInParts): Promise<SigningIn> => {
  const { oidc, oidcClient, publicUrl, sandbox, live, eventStore } = settings
  const secret = signing.privateKey.export({ type: 'pkcs8', format: 'der' })
  const flow = oidc && oidcClient && (await loadCodeFlow()).createCodeFlow({ ...oidc, client: oidcClient })
  return {
    identify,
    sessions: createSessions({ secret, apiKeys, oidc, publicUrl }),
    oidc: flow && {
      flow,
      // The browser comes back from the issuer's site.
      pending: createSealedCookie({ name: 'room-ledger-sign-in', sameSite: 'Lax', secret, publicUrl }),
    },
    about: { sandbox, sdkAppId: live.sdkAppId, store: eventStore.kind },
  }
}
