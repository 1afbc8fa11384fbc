/** The service sent nothing for too long, as after a connection that a network change or a proxy has dropped silently. */
export class SilenceError extends Error {}

/** The service's own waits for a read end after a few seconds. */
const readTimeoutMs = 30_000
/** A write can wait for the vendor, and an export can search the whole log. The service closes a connection that is idle for two minutes. */
const longTimeoutMs = 125_000
/** The only request that the service exempts from that limit. */
const erasureTimeoutMs = 3_600_000

const chooseTimeoutMs = ({ method, url }: Request): number => {
  const { pathname } = new URL(url)
  if (method === 'GET') {
    return pathname.endsWith('/v1/audit/export') ? longTimeoutMs : readTimeoutMs
  }
  return method === 'POST' && pathname.endsWith('/v1/erasures') ? erasureTimeoutMs : longTimeoutMs
}

/**
 * Like `fetch`, but limits the wait for the response and for each chunk of its body, so a slow download can take any time.
 * @throws SilenceError
 */
export const fetchUnlessSilent = async (request: Request): Promise<Response> => {
  const controller = new AbortController()
  const limitWait = async <Result>(wait: Promise<Result>): Promise<Result> => {
    const timer = setTimeout(() => controller.abort(new SilenceError()), chooseTimeoutMs(request))
    try {
      return await wait
    } catch (error) {
      throw controller.signal.reason ?? error
    } finally {
      clearTimeout(timer)
    }
  }
  const limitChunks = (body: ReadableStream<Uint8Array>): ReadableStream<Uint8Array> => {
    const reader = body.getReader()
    return new ReadableStream({
      pull: async (stream) => {
        const { done, value } = await limitWait(reader.read())
        return done ? stream.close() : stream.enqueue(value)
      },
      cancel: (reason) => reader.cancel(reason),
    })
  }

  const response = await limitWait(fetch(request, { signal: AbortSignal.any([request.signal, controller.signal]) }))
  if (response.ok && response.headers.get('Content-Type')?.includes('ndjson')) {
    return new Response(limitChunks(response.body!), response)
  }
  // Wait for the whole body here, because `response.json()` would report the silence as an ordinary network failure.
  const { body } = response.clone()
  await (body && limitChunks(body).pipeTo(new WritableStream()))
  return response
}
