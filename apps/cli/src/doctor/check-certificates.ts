import { findUnknownAuthority, selectProxy } from '#outbound'
import type { Settings } from '#platform/settings'
import { listTargets } from './check-proxy.js'
import { createErrorFinding, type DoctorFinding } from './finding.js'

const remedy =
  "If you trust it, set NODE_EXTRA_CA_CERTS to its certificate file, in the environment and not in .env. If it is a public authority, the server's chain is incomplete"

/** Names the certificate authorities that this machine does not trust, such as that of a proxy which inspects TLS. */
export const checkCertificates = async (settings: Settings): Promise<readonly DoctorFinding[]> => {
  const targets = listTargets(settings).filter(([, url]) => /^https:/i.test(url))
  const findings = targets.map(async ([variable, url]) => {
    // A target that cannot be reached has no certificate to report on.
    const issuer = await findUnknownAuthority(url, settings.proxy && selectProxy(settings.proxy, url)).catch(() => undefined)
    const problem = `${variable}: ${new URL(url).origin} has a certificate from an unknown certificate authority (${issuer})`
    return issuer === undefined ? [] : [createErrorFinding('certificate', `${problem}. ${remedy}`)]
  })
  return (await Promise.all(findings)).flat()
}
