import { validateTargetUrl } from '#feed/deliveries'
import type { Settings } from '#platform'
import type { ApiErrorResult } from '../common/errors/refusals.js'

/** Returns an error result if a webhook may not send events to the URL. */
export const validateWebhookUrl = (url: string, allowlist: Settings['deliveryAllow']): ApiErrorResult | undefined => {
  // Leave malformed HTTP(S) URLs to `validateTargetUrl`, which gives more specific errors. For example, it reports that
  // `https://[fe80::1%25eth0]` points to a private IP address.
  if (!URL.canParse(url) && !/^https?:/i.test(url)) {
    return { refused: 'bad-field', field: 'url', message: 'must be a URL such as https://example.com/events' }
  }
  const problem = validateTargetUrl(url, allowlist)
  return problem && { refused: 'bad-address', ...problem }
}
