import { readSmallFile } from '#files'
import { describeConnectionFailure, decodeText, findEncodingProblem } from '#formats'
import { isProxyVariable, SettingsError } from '#platform/settings'
import { getErrorCode, UserError } from './run-command.js'
import { loadProxySettings } from './settings.js'

/** A request that got no response, or a response with a status other than 2xx. */
export interface ServiceFailure {
  /** The HTTP status, or 0 if there was no response. */
  readonly status: number
  /** The problem type, such as `/problems/room-not-known`. */
  readonly type?: string | undefined
  readonly message: string
  /** The delay before a retry: 0 if the service did not specify one, or undefined if a retry cannot help. */
  readonly retryAfterMs: number | undefined
}

/** A command-line value and the name of its option. The name is used in error messages. */
export type NamedOptionValue<Option extends string> = readonly [option: Option, value: string]

export type ServiceClient = ReturnType<typeof createServiceClient>

type Problem = { readonly type?: string; readonly title?: string; readonly detail?: string; readonly vendor?: { errorCode?: number } }

/**
 * Creates a client for a running service, without sending a request.
 * @param key the file or environment variable that contains the API key
 * @param scope the scope that the key needs, for error messages
 * @throws UserError if the URL or the key is invalid
 */
export const createServiceClient = (
  url: NamedOptionValue<'--url' | '--service'>,
  key: NamedOptionValue<'--key-file' | '--key-env'>,
  scope: string,
) => {
  const baseUrl = parseUrlOption(url)
  const secret = readSecret(key)
  assertValidProxySettings()

  const toFailure = async (response: Response): Promise<ServiceFailure> => {
    const { status, headers } = response
    const { type, title = `HTTP ${status}`, detail = '', vendor } = (await response.json().catch(() => ({}))) as Problem
    const isTransient = status === 429 || status >= 500
    const retryAfterMs = isTransient ? Number(headers.get('retry-after')) * 1000 || 0 : undefined
    const failure = (message: string): ServiceFailure => ({ status, type, message, retryAfterMs })
    if (type === undefined && !isTransient) {
      return failure(`${url[0]}: ${baseUrl} is not a Room Ledger service (HTTP ${status})`)
    }
    if (status === 401) {
      return failure(`${key[0]}: the service rejected the key in ${key[1]}`)
    }
    if (status === 403) {
      return failure(`${key[0]}: the key in ${key[1]} does not have the ${scope} scope`)
    }
    return failure(`${title}: ${detail}${vendor?.errorCode === undefined ? '' : ` (${vendor.errorCode})`}`)
  }

  return {
    /** The service's base URL without a trailing slash, such as `http://127.0.0.1:3000`. */
    baseUrl,
    call: async (path: string, request?: RequestInit): Promise<Response | ServiceFailure> => {
      try {
        const response = await sendJsonRequest(`${baseUrl}${path}`, secret, { ...request, redirect: 'manual' })
        if (isFromGateway(response)) {
          await response.body?.cancel()
          const { status } = response
          const message = `${url[0]}: ${baseUrl} is not a Room Ledger service (HTTP ${status}). Check for a gateway that redirects or asks for a sign-in`
          return { status, message, retryAfterMs: undefined }
        }
        return response.ok ? response : await toFailure(response)
      } catch (error) {
        return {
          status: 0,
          message: `${url[0]}: no response from ${baseUrl} (${describeConnectionFailure(getErrorCode(error))})`,
          retryAfterMs: 0,
        }
      }
    },
  }
}

/** The service never redirects these requests, never responds to them with a page, and sends a request ID with every response. */
const isFromGateway = ({ ok, status, headers }: Response): boolean => {
  if (!ok) {
    return status < 400
  }
  const hasServiceFormat = status === 204 || /^(application\/[\w.+-]*json|text\/csv)\b/i.test(headers.get('content-type') ?? '')
  // The service also sends `no-store`, which identifies it behind a proxy that removes the request ID.
  return !hasServiceFormat || !(headers.has('x-request-id') || headers.get('cache-control') === 'no-store')
}

export interface ServiceOptions {
  readonly service?: string
  readonly keyFile?: string
}

/**
 * Connects to the service given by `--service`, or returns undefined if the command should open the store itself.
 * @throws UserError if the service is unreachable or rejects the key
 */
export const connectToService = async ({ service, keyFile }: ServiceOptions): Promise<ServiceClient | undefined> => {
  if (service === undefined && keyFile === undefined) {
    return undefined
  }
  if (service === undefined || keyFile === undefined) {
    throw new UserError('--service and --key-file must be used together.')
  }
  const client = createServiceClient(['--service', service], ['--key-file', keyFile], 'admin')
  const response = await client.call('/v1/projections')
  if (!(response instanceof Response) && (response.status === 0 || response.retryAfterMs === undefined)) {
    throw new UserError(response.message)
  }
  return client
}

const maxSilenceMs = 90_000

/** Aborts a request once the service has sent nothing for too long. A download that keeps arriving can take any time. */
const fetchUntilSilent = async (url: string | URL, request: RequestInit): Promise<Response> => {
  const controller = new AbortController()
  const timer = setTimeout(() => controller.abort(new DOMException('The service did not respond.', 'TimeoutError')), maxSilenceMs).unref()
  const response = await fetch(url, { ...request, signal: controller.signal })
  const progress = new TransformStream({
    transform: (chunk, output) => {
      timer.refresh()
      output.enqueue(chunk)
    },
    flush: () => clearTimeout(timer),
  })
  return new Response(response.body?.pipeThrough(progress), response)
}

/**
 * Sends a JSON request. Redirects are not followed, so that the credential never reaches another URL. A `signal` replaces the default
 * timeout.
 */
export const sendJsonRequest = (
  url: string | URL,
  secret: string | undefined,
  { headers, ...request }: RequestInit = {},
): Promise<Response> =>
  (request.signal ? fetch : fetchUntilSilent)(url, {
    redirect: 'error',
    ...request,
    headers: {
      ...(secret !== undefined && { Authorization: `Bearer ${secret}` }),
      ...(request.body !== undefined && { 'Content-Type': 'application/json' }),
      ...(headers as Record<string, string>),
    },
  })

/**
 * Parses an option's value as an HTTP URL and removes trailing slashes.
 * @throws UserError that names the option if the URL is invalid
 */
export const parseUrlOption = ([option, text]: NamedOptionValue<string>): string => {
  const url = URL.parse(text)
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password || url.search || url.hash) {
    throw new UserError(`${option} must be a URL such as http://127.0.0.1:3000`)
  }
  return url.href.replace(/\/+$/, '')
}

/**
 * Throws if a proxy setting is invalid, so that requests do not silently bypass the proxy. An unreadable `.env` file is ignored, because
 * that file is optional.
 */
export const assertValidProxySettings = (): void => {
  try {
    loadProxySettings()
  } catch (error) {
    if (!(error instanceof SettingsError) || error.problems.some(({ variable }) => isProxyVariable(variable))) {
      throw new UserError((error as Error).message, { cause: error })
    }
  }
}

/** @throws UserError that names the option if the secret cannot be read */
export const readSecret = ([option, source]: NamedOptionValue<string>): string => {
  const text = (option === '--key-env' ? (process.env[source] ?? '') : readFileOption([option, source])).trim()
  // Users often pass `API_KEYS_FILE` by mistake. It is a JSON array that contains hashes, not secrets.
  if (!/^[\x21-\x7e]+$/.test(text) || text.startsWith('[')) {
    throw new UserError(`${option}: ${source} must contain only the secret of an API key`)
  }
  return text
}

/**
 * Reads the text file that an option refers to.
 * @throws UserError that names the option if the file cannot be read
 */
export const readFileOption = ([option, file]: NamedOptionValue<string>): string => {
  let text: string
  try {
    text = decodeText(readSmallFile(file))
  } catch (error) {
    throw new UserError(`${option}: ${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  }
  if (text.includes('\0')) {
    throw new UserError(`${option}: ${file} ${findEncodingProblem(text)}`)
  }
  return text
}
