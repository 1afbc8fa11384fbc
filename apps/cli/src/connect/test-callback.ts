import { addCallbackQuery, buildCallbackUrl, testCallbackCommand } from '#live-engine'
import type { Settings } from '#platform/settings'
import { createErrorFinding, createNoteFinding, createOkFinding, type DoctorFinding } from '../doctor/finding.js'
import { getErrorCode } from '../run-command.js'
import { sendJsonRequest } from '../service-client.js'

const timeoutMs = 5_000
const helpPage = 'docs/how-to/find-a-missing-callback.md'

/**
 * The body that the service returns for a test callback, on success or on error. A body of any other shape means that another program,
 * such as a proxy, responded.
 */
interface TestResponseBody {
  readonly ReceivedFrom?: string
  readonly type?: string
  readonly detail?: string
}

/**
 * Sends a test callback and reports whether it arrived. It uses the same URL and signing method as the vendor. The service does not store
 * test callbacks.
 * @param publicUrl the service's URL, without a trailing slash
 */
export const sendTestCallback = async (publicUrl: string, live: Settings['live']): Promise<DoctorFinding> => {
  const { sdkAppId, callbackTokens, callbackPathSecret } = live
  const signing = { token: callbackTokens[0], requestTime: Math.floor(Date.now() / 1000) }
  const failure = (message: string): DoctorFinding =>
    createErrorFinding('test', `the test callback to ${publicUrl} failed: ${message}. See ${helpPage}`)
  try {
    const url = addCallbackQuery(buildCallbackUrl(publicUrl, callbackPathSecret), {
      sdkAppId,
      command: testCallbackCommand,
      ...signing,
    })
    const body = JSON.stringify({ CallbackCommand: testCallbackCommand })
    const response = await sendJsonRequest(url, undefined, {
      method: 'POST',
      body,
      redirect: 'manual',
      signal: AbortSignal.timeout(timeoutMs),
    })
    const { ReceivedFrom: clientIp, type = '', detail = '' } = (await response.json().catch(() => ({}))) as TestResponseBody
    if (response.ok && clientIp !== undefined) {
      return createOkFinding('test', `the test callback to ${publicUrl} arrived; the service saw the client IP ${clientIp}`)
    }
    if (/from this address/.test(detail)) {
      return createNoteFinding(
        'test',
        `${publicUrl} is reachable, but rejects callbacks from this machine. LIVE_CALLBACK_ALLOWED_IPS must list the vendor's IP addresses: check GET /v1/callbacks for rejected callbacks`,
      )
    }
    if (type.startsWith('/problems/')) {
      return failure(`the service rejected it (HTTP ${response.status}): ${detail.replace(/\.$/, '')}`)
    }
    const redirectUrl = response.headers.get('location')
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
      `cannot connect (${reason}): check the host name, the port, and any firewalls, and that the proxy and the service are running`,
    )
  }
}
