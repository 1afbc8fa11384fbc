import { addCallbackQuery, buildCallbackUrl, testCallbackCommand } from '#live-engine'
import type { Settings } from '#platform/settings'
import { fixFinding, noteFinding, okFinding, type DoctorFinding } from '../doctor/finding.js'
import { getErrorCode } from '../run-command.js'
import { sendJsonRequest } from '../service-client.js'

const timeoutMs = 5_000
const page = 'docs/how-to/find-a-missing-callback.md'

/** The service's answer to a test, or a problem. Any other answer comes from another program in its place. */
interface Said {
  readonly ReceivedFrom?: string
  readonly type?: string
  readonly detail?: string
}

/**
 * Sends a callback of ours the way that the vendor's take, signed as theirs are, and finds out what became of it. It adds nothing to the
 * ledger.
 * @param publicUrl of the service, without a slash at the end
 */
export const sendTestCallback = async (publicUrl: string, live: Settings['live']): Promise<DoctorFinding> => {
  const { sdkAppId, callbackTokens, callbackPathSecret } = live
  const signing = { token: callbackTokens[0], requestTime: Math.floor(Date.now() / 1000) }
  const broken = (says: string): DoctorFinding => fixFinding('test', `a callback to ${publicUrl} does not arrive: ${says}. See ${page}`)
  try {
    const address = addCallbackQuery(buildCallbackUrl(publicUrl, callbackPathSecret), {
      sdkAppId,
      command: testCallbackCommand,
      ...signing,
    })
    const body = JSON.stringify({ CallbackCommand: testCallbackCommand })
    const answer = await sendJsonRequest(address, undefined, {
      method: 'POST',
      body,
      redirect: 'manual',
      signal: AbortSignal.timeout(timeoutMs),
    })
    const { ReceivedFrom: client, type = '', detail = '' } = (await answer.json().catch(() => ({}))) as Said
    if (answer.ok && client !== undefined) {
      return okFinding('test', `a callback to ${publicUrl} arrives; the service sees it come from ${client}`)
    }
    if (/from this address/.test(detail)) {
      return noteFinding(
        'test',
        `${publicUrl} answers, but refuses callbacks from this machine: LIVE_CALLBACK_ALLOWED_IPS must name the vendor's addresses. GET /v1/callbacks shows whether it does`,
      )
    }
    if (type.startsWith('/problems/')) {
      return broken(`the service refuses it (HTTP ${answer.status}): ${detail.replace(/\.$/, '')}`)
    }
    const moved = answer.headers.get('location')
    if (moved !== null) {
      return broken(`HTTP ${answer.status} redirects to ${moved}, which the vendor treats as a failure: connect with that address`)
    }
    return broken(`HTTP ${answer.status} does not come from the service: check the proxy, its target and its paths`)
  } catch (error) {
    const reason = getErrorCode(error)
    if (/CERT|SSL|TLS|SIGNATURE|EPROTO/.test(reason)) {
      return broken(`TLS fails (${reason}): the certificate must be valid for the host, from a public authority, and served with its chain`)
    }
    return broken(`there is no connection (${reason}): check the name, the port, firewalls, and that proxy and service run`)
  }
}
