import { readFileSync } from 'node:fs'
import { getErrorCode, UserError } from './run-command.js'

/** An answer other than 2xx. */
export interface ServiceFailure {
  /** 0: there was no answer. */
  readonly status: number
  /** Of the problem, such as `/problems/room-not-known`. */
  readonly type?: string | undefined
  readonly why: string
  /** Milliseconds to wait before the next attempt, 0 where the service does not say; undefined: another attempt does not help. */
  readonly retryAfterMs: number | undefined
}

export type OptionValue<Option extends string> = readonly [option: Option, value: string]

export type ServiceClient = ReturnType<typeof createServiceClient>

type Problem = { readonly type?: string; readonly title?: string; readonly detail?: string; readonly vendor?: { errorCode?: number } }

/** @param key what holds the secret of an API key @throws Refused when address or key cannot be used; nothing is called yet */
export const createServiceClient = (
  url: OptionValue<'--url' | '--service'>,
  key: OptionValue<'--key-file' | '--key-env'>,
  scope: string,
) => {
  const address = parseUrlOption(url)
  const secret = secretOf(key)

  const failureOf = async (answer: Response): Promise<ServiceFailure> => {
    const { status, headers } = answer
    const { type, title = `HTTP ${status}`, detail = '', vendor } = (await answer.json().catch(() => ({}))) as Problem
    const mayPass = status === 429 || status >= 500
    const retryAfterMs = mayPass ? Number(headers.get('retry-after')) * 1000 || 0 : undefined
    const failure = (why: string): ServiceFailure => ({ status, type, why, retryAfterMs })
    if (status === 401) {
      return failure(`${key[0]}: the service does not take the key in ${key[1]}`)
    }
    if (status === 403) {
      return failure(`${key[0]}: the key in ${key[1]} lacks the scope ${scope}`)
    }
    if (type === undefined && !mayPass) {
      return failure(`${url[0]}: there is no Room Ledger at ${address} (HTTP ${status})`)
    }
    return failure(`${title}: ${detail}${vendor?.errorCode === undefined ? '' : ` (${vendor.errorCode})`}`)
  }

  return {
    /** Such as `http://127.0.0.1:3000`, without a slash at the end. */
    address,
    call: async (path: string, request?: RequestInit): Promise<Response | ServiceFailure> => {
      try {
        const answer = await sendJsonRequest(`${address}${path}`, secret, request)
        return answer.ok ? answer : await failureOf(answer)
      } catch (error) {
        return { status: 0, why: `${url[0]}: ${address} does not answer (${getErrorCode(error)})`, retryAfterMs: 0 }
      }
    },
  }
}

export interface ServiceOptions {
  readonly service?: string
  readonly keyFile?: string
}

/** The service that shall do the work in place of this process, if the options name one. @throws Refused when it does not take the key */
export const connectToService = async ({ service, keyFile }: ServiceOptions): Promise<ServiceClient | undefined> => {
  if (service === undefined && keyFile === undefined) {
    return undefined
  }
  if (service === undefined || keyFile === undefined) {
    throw new UserError('--service and --key-file go together.')
  }
  const found = createServiceClient(['--service', service], ['--key-file', keyFile], 'admin')
  const answer = await found.call('/v1/projections')
  if (!(answer instanceof Response) && (answer.status === 0 || answer.retryAfterMs === undefined)) {
    throw new UserError(answer.why)
  }
  return found
}

/** Sends JSON, with a credential that is for this address alone: redirects are not followed. */
export const sendJsonRequest = (
  url: string | URL,
  secret: string | undefined,
  { headers, ...request }: RequestInit = {},
): Promise<Response> =>
  fetch(url, {
    redirect: 'error',
    ...request,
    headers: {
      ...(secret !== undefined && { Authorization: `Bearer ${secret}` }),
      ...(request.body !== undefined && { 'Content-Type': 'application/json' }),
      ...(headers as Record<string, string>),
    },
  })

/** @throws Refused naming the option when it holds no address */
export const parseUrlOption = ([option, text]: OptionValue<string>): string => {
  const url = URL.parse(text)
  if (!url || !/^https?:$/.test(url.protocol) || url.username || url.password || url.search || url.hash) {
    throw new UserError(`${option} must be an address such as http://127.0.0.1:3000`)
  }
  return url.href.replace(/\/+$/, '')
}

const secretOf = ([option, holder]: OptionValue<string>): string => {
  const text = (option === '--key-env' ? (process.env[holder] ?? '') : readFileOption([option, holder])).trim()
  // The file of API keys is easily taken for it, and holds hashes.
  if (!/^[\x21-\x7e]+$/.test(text) || text.startsWith('[')) {
    throw new UserError(`${option}: ${holder} must hold the secret of an API key, and nothing else`)
  }
  return text
}

/** The text of a file that an option names. @throws Refused naming the option */
export const readFileOption = ([option, file]: OptionValue<string>): string => {
  try {
    const bytes = readFileSync(file)
    // PowerShell saves text in UTF-16; no UTF-8 begins with this byte.
    return new TextDecoder(bytes[0] === 0xff ? 'utf-16le' : 'utf-8').decode(bytes)
  } catch (error) {
    throw new UserError(`${option}: ${file} cannot be read (${getErrorCode(error)})`, { cause: error })
  }
}
