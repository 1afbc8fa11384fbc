import { loadOidc, type Settings } from '#platform/settings'
import { createErrorFinding, createOkFinding, type DoctorFinding } from './finding.js'

export const checkIssuer = async ({ oidc }: Pick<Settings, 'oidc'>): Promise<readonly DoctorFinding[]> => {
  if (!oidc) {
    return []
  }
  const { origin } = new URL(oidc.issuer)
  try {
    await (await loadOidc()).discoverJwksUrl(oidc.issuer)
    return [createOkFinding('sign-in', `${origin} responds, and its discovery document matches OIDC_ISSUER`)]
  } catch (error) {
    const { message, cause } = error as Error & { readonly cause?: NodeJS.ErrnoException }
    const problem = `cannot use the discovery document of ${origin} (${cause?.code ?? message.replaceAll(oidc.issuer, origin)})`
    return [createErrorFinding('sign-in', `OIDC_ISSUER: ${problem}. Check that the provider is up, and copy its issuer exactly`)]
  }
}
