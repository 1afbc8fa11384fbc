import { describeConnectionFailure } from '#formats'
const timeoutMs = 10_000

/** The default size limit of a response. A valid signed checkpoint is only a few hundred bytes long. */
const maxNoteBytes = 64 * 1024

export interface SinkResponse {
  readonly ok: boolean
  readonly status: number
  readonly headers: Headers
  readonly body: string
}

/**
 * Sends one request to a remote sink. It follows no redirect, because only the operator decides where checkpoints go.
 * @param sinkName Identifies the sink in errors, because the URL may contain a secret.
 */
export const sendSinkRequest = async (sinkName: string, url: string, init: RequestInit, maxBytes = maxNoteBytes): Promise<SinkResponse> => {
  const response = await fetch(url, { ...init, redirect: 'manual', signal: AbortSignal.timeout(timeoutMs) }).catch((error: unknown) => {
    throw new Error(`${sinkName} did not respond (${describeFetchError(error)})`, { cause: error })
  })
  const { ok, status, headers } = response
  let body = Buffer.alloc(0)
  for await (const chunk of response.body ?? []) {
    body = Buffer.concat([body, chunk])
    if (body.length > maxBytes) {
      break
    }
  }
  if (ok && body.length > maxBytes) {
    throw new Error(`${sinkName} returned a response that is too large to be a checkpoint`)
  }
  if (ok && init.method === 'GET' && isWebPage(body.toString())) {
    throw new Error(`${sinkName} returned a web page instead of a file. Check for a gateway that asks for a sign-in`)
  }
  return { ok, status, headers, body: body.toString() }
}

export const isWebPage = (body: string): boolean => /^\s*<(!doctype html|html|head|body)/i.test(body)

/** Extracts the underlying cause, because the message from `fetch` says only that the request failed. */
const describeFetchError = (error: unknown): string => {
  const { name, message, cause } = error as Error
  if (name === 'TimeoutError') {
    return `timed out after ${timeoutMs / 1000} s`
  }
  return cause instanceof Error ? describeConnectionFailure((cause as NodeJS.ErrnoException).code ?? cause.message) : message
}
