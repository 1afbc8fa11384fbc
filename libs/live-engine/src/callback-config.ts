import {
  callbackCommands,
  memberStateCallbackType,
  nonBlockingHooksFlag,
  seatsChangedCallbackType,
  toCanonicalCommand,
} from './wire/commands.js'

/** An application's callback configuration at the vendor. */
export interface CallbackConfig {
  /** The URL that receives the callbacks. Undefined if callbacks are disabled. */
  readonly url?: string | undefined
  readonly commands: readonly string[]
  /** The token that the vendor signs callbacks with. Undefined if signing is disabled. */
  readonly token?: string | undefined
}

export type CallbackConfigPart = 'url' | 'commands' | 'token'

/** As much of the configuration as the vendor revealed. The value of an unreadable part is empty, and means nothing. */
export interface CallbackConfigReading extends CallbackConfig {
  readonly unreadable: readonly CallbackConfigPart[]
}

/** The ledger settings that the vendor's callback configuration must match. */
export interface CallbackRequirements {
  /** The service's public URL, without a trailing slash. Undefined if it is not configured. */
  readonly publicUrl?: string | undefined
  readonly callbackPathSecret: string | undefined
  readonly previousCallbackPathSecret?: string | undefined
  /** The accepted signing tokens. If the list is empty, unsigned callbacks are accepted. */
  readonly callbackTokens: readonly string[]
  /** Additional callback types to store. Callbacks that report room changes are always stored. */
  readonly callbackKeep: readonly string[]
  /** Whether the seat and member callbacks are needed. Default: false. */
  readonly recordOnAir?: boolean
}

type CommandRequirements = Pick<CallbackRequirements, 'callbackKeep' | 'recordOnAir'>

export const callbackPath = '/callbacks/live'

/** Builds the callback URL to register with the vendor. */
export const buildCallbackUrl = (publicUrl: string, pathSecret: string | undefined): string =>
  `${publicUrl}${callbackPath}${pathSecret === undefined ? '' : `/${pathSecret}`}`

/**
 * Lists the canonical names of the callback types that must be enabled at the vendor. The list never includes `nonBlockingHooksFlag`, even
 * if `callbackKeep` does. That name is not a real callback type, but an option that changes the vendor's behavior.
 */
export const listRequiredCommands = ({ callbackKeep, recordOnAir }: CommandRequirements): readonly string[] => {
  const keptCommands = callbackKeep.filter((command) => command !== nonBlockingHooksFlag).map(toCanonicalCommand)
  const onAirCommands = recordOnAir ? [seatsChangedCallbackType, memberStateCallbackType] : []
  return [...new Set([...Object.values(callbackCommands), ...onAirCommands, ...keptCommands])]
}

/** Lists the callback types whose loss can hide who owned a room, when it was open, or who was on air. */
export const listEssentialCommands = ({ recordOnAir }: Pick<CallbackRequirements, 'recordOnAir'>): readonly string[] => [
  callbackCommands.created,
  callbackCommands.ownerChanged,
  callbackCommands.destroyed,
  ...(recordOnAir ? [seatsChangedCallbackType, memberStateCallbackType] : []),
]

/** Lists the required callback types that are not enabled at the vendor. A type also counts as enabled if its alias is enabled. */
export const findMissingCommands = (configured: readonly string[], requirements: CommandRequirements): readonly string[] => {
  const subscribed = new Set(configured.map(toCanonicalCommand))
  return listRequiredCommands(requirements).filter((command) => !subscribed.has(command))
}

/**
 * A problem in the vendor's callback configuration. `off` means that callbacks are disabled, and `other-address` means that they go to
 * another backend. The other values mean that callbacks go to this service, but some are rejected or never sent.
 */
export type CallbackConfigProblem = 'off' | 'other-address' | 'other-path-secret' | 'commands-missing' | 'unsigned' | 'other-token'

export const findUrlProblem = (url: string | undefined, requirements: CallbackRequirements): CallbackConfigProblem | undefined => {
  if (url === undefined) {
    return 'off'
  }
  // Normalize the URL, which may have been typed into the vendor's console: `HTTPS://Host:443` equals `https://host`.
  const normalizedUrl = URL.parse(url)?.href ?? url
  const [baseUrl = '', ...path] = normalizedUrl.split(callbackPath)
  if (path.length === 0 || (requirements.publicUrl ?? baseUrl) !== baseUrl) {
    return 'other-address'
  }
  const { callbackPathSecret, previousCallbackPathSecret = callbackPathSecret } = requirements
  const isAccepted = [callbackPathSecret, previousCallbackPathSecret].some((secret) => normalizedUrl === buildCallbackUrl(baseUrl, secret))
  return isAccepted ? undefined : 'other-path-secret'
}

export const findTokenProblem = (
  token: string | undefined,
  { callbackTokens }: CallbackRequirements,
): CallbackConfigProblem | undefined => {
  if (callbackTokens.length === 0) {
    return undefined
  }
  if (token === undefined) {
    return 'unsigned'
  }
  return callbackTokens.includes(token) ? undefined : 'other-token'
}

/** Finds problems in the vendor's configuration that prevent this service from receiving or accepting callbacks. */
export const findCallbackConfigProblems = (
  { url, commands, token }: CallbackConfig,
  requirements: CallbackRequirements,
): readonly CallbackConfigProblem[] => {
  const urlProblem = findUrlProblem(url, requirements)
  if (urlProblem === 'off' || urlProblem === 'other-address') {
    return [urlProblem]
  }
  const commandsProblem = findMissingCommands(commands, requirements).length > 0 ? ('commands-missing' as const) : undefined
  return [urlProblem, commandsProblem, findTokenProblem(token, requirements)].filter((problem) => problem !== undefined)
}
