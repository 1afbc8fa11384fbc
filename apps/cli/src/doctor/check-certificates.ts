import { findUnknownAuthority, inspectCertificate, selectProxy } from '#outbound'
import type { Settings } from '#platform/settings'
import { listTargets } from './check-proxy.js'
import { createErrorFinding, createNoteFinding, createOkFinding, createSkippedFinding, type DoctorFinding } from './finding.js'

const remedy =
  "If you trust it, set NODE_EXTRA_CA_CERTS to its certificate file, in the environment and not in .env. If it is a public authority, the server's chain is incomplete"

/** Automatic renewal normally happens well before this. */
const expiryWarningMs = 14 * 24 * 3_600_000

/** Checks the public certificate, and names the authorities that this machine does not trust, such as that of a proxy which inspects TLS. */
export const checkCertificates = async (settings: Settings): Promise<readonly DoctorFinding[]> => {
  const targets = listTargets(settings).filter(([, url]) => /^https:/i.test(url))
  const findings = targets.map(async ([variable, url]) => {
    // A target that cannot be reached has no certificate to report on.
    const issuer = await findUnknownAuthority(url, settings.proxy && selectProxy(settings.proxy, url)).catch(() => undefined)
    const problem = `${variable}: ${new URL(url).origin} has a certificate from an unknown certificate authority (${issuer})`
    return issuer === undefined ? [] : [createErrorFinding('certificate', `${problem}. ${remedy}`)]
  })
  return (await Promise.all([...findings, checkPublicCertificate(settings)])).flat()
}

const checkPublicCertificate = async ({ publicUrl, proxy }: Settings): Promise<readonly DoctorFinding[]> => {
  if (!publicUrl?.startsWith('https:')) {
    return []
  }
  const subject = `PUBLIC_URL: the certificate of ${new URL(publicUrl).origin}`
  const certificate = await inspectCertificate(publicUrl, proxy && selectProxy(proxy, publicUrl)).catch(() => undefined)
  if (!certificate) {
    return [createSkippedFinding('certificate', `${subject} was not checked, because this machine cannot connect to it`)]
  }
  const date = certificate.expiresAt.toISOString()
  const remainingMs = certificate.expiresAt.getTime() - Date.now()
  if (remainingMs <= 0) {
    return [createErrorFinding('certificate', `${subject} expired at ${date}, so callbacks cannot arrive. Renew it, and reload the proxy`)]
  }
  if (remainingMs < expiryWarningMs) {
    return [createNoteFinding('certificate', `${subject} expires at ${date}. Check that it is renewed, and that the proxy then reloads`)]
  }
  if (certificate.problem !== undefined) {
    const requirement = 'It must match the host, come from a public authority, and be served with its full chain'
    return [createNoteFinding('certificate', `${subject} is not trusted by this machine (${certificate.problem}). ${requirement}`)]
  }
  return [createOkFinding('certificate', `${subject} is valid until ${date}`)]
}
