import { describeConnectionFailure } from '#formats'
import { postTestCallback } from '#live-engine'
import type { Settings } from '#platform/settings'
import { createErrorFinding, createNoteFinding, createOkFinding, type DoctorFinding } from './finding.js'
import { getErrorCode } from '../common/run-command.js'

const helpPage = 'docs/how-to/find-a-missing-callback.md'

/**
 * Sends a test callback and reports whether it arrived.
 * @param publicUrl the service's URL, without a trailing slash
 */
export const sendTestCallback = async (publicUrl: string, live: Settings['live']): Promise<DoctorFinding> => {
  const failure = (message: string): DoctorFinding =>
    createErrorFinding('test', `the test callback to ${publicUrl} failed: ${message}. See ${helpPage}`)
  try {
    const response = await postTestCallback(publicUrl, live)
    if (response.outcome === 'arrived') {
      return createOkFinding('test', `the test callback to ${publicUrl} arrived; the service saw the client IP ${response.clientIp}`)
    }
    if (response.outcome === 'not-allowed') {
      return createNoteFinding(
        'test',
        `${publicUrl} is reachable, but rejects callbacks from this machine. LIVE_CALLBACK_ALLOWED_IPS must list the vendor's IP addresses: check GET /v1/callbacks for rejected callbacks`,
      )
    }
    if (response.outcome !== 'other-server') {
      return failure(`the service rejected it (HTTP ${response.status}): ${response.detail.replace(/\.$/, '')}`)
    }
    const { redirectUrl } = response
    if (redirectUrl !== null) {
      // A gateway repeats the requested URL, which has the path secret and a valid signature.
      const target = redirectUrl.replace(/([?#]|(\/|%2F)callbacks(\/|%2F)live).*$/is, '')
      return failure(
        `HTTP ${response.status} redirects to ${target}, which the vendor treats as a failure: run connect with that URL, or exempt /callbacks from the sign-in`,
      )
    }
    return failure(
      `HTTP ${response.status} did not come from the service: check the upstream server and path rules in your proxy configuration`,
    )
  } catch (error) {
    const reason = getErrorCode(error)
    if (/CERT|SSL|TLS|SIGNATURE|EPROTO/.test(reason)) {
      return failure(
        `TLS error (${reason}): the certificate must be valid for the host, issued by a public CA, and served with its full chain`,
      )
    }
    return failure(
      `cannot connect (${describeConnectionFailure(reason)}): check the host name, the port, and any firewalls, and that the proxy and the service are running`,
    )
  }
}
