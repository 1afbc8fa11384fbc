import { describeConnectionFailure } from '#formats'
import { loadOidc, type Settings } from '#platform/settings'
import { createErrorFinding, createNoteFinding, createOkFinding, type DoctorFinding } from './finding.js'

const defaultClaimsNote = createNoteFinding(
  'sign-in',
  'OIDC_PERMISSIONS_CLAIM is not set, so only the claims permissions and roles grant access. If your tokens list their permissions in another claim, such as scope, set it to that claim',
)

export const checkIssuer = async ({ oidc }: Pick<Settings, 'oidc'>): Promise<readonly DoctorFinding[]> => {
  if (!oidc) {
    return []
  }
  const discovery = await checkDiscovery(oidc.issuer)
  return oidc.permissionsClaim === undefined ? [discovery, defaultClaimsNote] : [discovery]
}

const checkDiscovery = async (issuer: string): Promise<DoctorFinding> => {
  const { origin } = new URL(issuer)
  try {
    await (await loadOidc()).discoverJwksUrl(issuer)
    return createOkFinding('sign-in', `${origin} responds, and its discovery document matches OIDC_ISSUER`)
  } catch (error) {
    const { message, cause } = error as Error & { readonly cause?: NodeJS.ErrnoException }
    const problem = `cannot use the discovery document of ${origin} (${cause?.code === undefined ? message.replaceAll(issuer, origin) : describeConnectionFailure(cause.code)})`
    return createErrorFinding('sign-in', `OIDC_ISSUER: ${problem}. Check that the provider is up, and copy its issuer exactly`)
  }
}
