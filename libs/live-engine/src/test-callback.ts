import { buildCallbackUrl, type CallbackRequirements } from './callback-config.js'
import { addCallbackQuery, testCallbackCommand } from './wire/index.js'

const timeoutMs = 5_000

/** What the service returns for a test callback, on success or on error. Any other body comes from another program, such as a proxy. */
interface TestResponseBody {
  readonly ReceivedFrom?: string
  readonly type?: string
  readonly detail?: string
}

/** `not-allowed` means that the callback reached the service from an IP address that is not in `LIVE_CALLBACK_ALLOWED_IPS`. */
export type TestCallbackResult = { readonly status: number } & (
  | { readonly outcome: 'arrived'; readonly clientIp: string }
  | { readonly outcome: 'not-allowed' | 'rejected'; readonly detail: string }
  | { readonly outcome: 'other-server'; readonly redirectUrl: string | null }
)

/**
 * Sends a test callback, with the same URL and signing method as the vendor. The service does not store or forward it.
 * @param publicUrl The service's URL, without a trailing slash.
 * @throws Error if there is no response within 5 s
 */
export const postTestCallback = async (
  publicUrl: string,
  { sdkAppId, callbackTokens, callbackPathSecret }: CallbackRequirements & { readonly sdkAppId: number },
  { headers, signal }: { readonly headers?: Readonly<Record<string, string>>; readonly signal?: AbortSignal } = {},
): Promise<TestCallbackResult> => {
  const query = { sdkAppId, command: testCallbackCommand, token: callbackTokens[0], requestTime: Math.floor(Date.now() / 1000) }
  const timeout = AbortSignal.timeout(timeoutMs)
  const response = await fetch(addCallbackQuery(buildCallbackUrl(publicUrl, callbackPathSecret), query), {
    method: 'POST',
    // A connection that stayed open would hide an expired certificate or a changed DNS record.
    headers: { 'content-type': 'application/json', connection: 'close', ...headers },
    body: JSON.stringify({ CallbackCommand: testCallbackCommand }),
    redirect: 'manual',
    signal: signal ? AbortSignal.any([signal, timeout]) : timeout,
  })
  const { status } = response
  const { ReceivedFrom: clientIp, type = '', detail = '' } = (await response.json().catch(() => ({}))) as TestResponseBody
  if (response.ok && clientIp !== undefined) {
    return { status, outcome: 'arrived', clientIp }
  }
  if (type.startsWith('/problems/')) {
    return { status, outcome: /from this address/.test(detail) ? 'not-allowed' : 'rejected', detail }
  }
  return { status, outcome: 'other-server', redirectUrl: response.headers.get('location') }
}
