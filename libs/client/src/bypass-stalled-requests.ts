type Fetch = (request: Request) => Promise<Response>

const stalledAfterMs = 2_000

/**
 * A browser's HTTP cache queues a request behind an unanswered one for the same URL, in Chromium for 20 s. After a lost response, that would
 * delay every retry, so such a request bypasses the cache. Others do not, because a bypass can also skip the cache of CORS preflights.
 */
export const bypassStalledRequests = (fetch: Fetch): Fetch => {
  const inFlight = new Set<{ readonly url: string; readonly sentAt: number }>()
  return async (request) => {
    const current = { url: request.url, sentAt: performance.now() }
    const isBlocked =
      request.method === 'GET' && [...inFlight].some(({ url, sentAt }) => url === current.url && current.sentAt - sentAt > stalledAfterMs)
    inFlight.add(current)
    try {
      return await fetch(isBlocked ? new Request(request, { cache: 'no-store' }) : request)
    } finally {
      inFlight.delete(current)
    }
  }
}
