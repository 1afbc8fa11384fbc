import { callbackCommands, toCanonicalCommand, nonBlockingSwitch } from './wire/commands.js'

/** The vendor's callback configuration of an application. */
export interface CallbackConfig {
  /** Undefined: no callback is sent. */
  readonly url?: string | undefined
  readonly commands: readonly string[]
  /** Undefined: they are not signed. */
  readonly token?: string | undefined
}

/** The configuration that a ledger needs. */
export interface CallbackRequirements {
  /** How others reach the service, without a slash at the end; undefined = not known here. */
  readonly publicUrl?: string | undefined
  readonly callbackPathSecret: string | undefined
  /** Any of them will do; none = unsigned ones are taken. */
  readonly callbackTokens: readonly string[]
  /** Commands beside those that state facts. */
  readonly callbackKeep: readonly string[]
}

export const callbackPath = '/callbacks/live'

/** The address to give to the vendor. */
export const buildCallbackUrl = (publicUrl: string, pathSecret: string | undefined): string =>
  `${publicUrl}${callbackPath}${pathSecret === undefined ? '' : `/${pathSecret}`}`

/** The commands that the vendor must send, by their canonical names. Keeping the non-blocking switch must never turn it on. */
export const listRequiredCommands = ({ callbackKeep }: Pick<CallbackRequirements, 'callbackKeep'>): readonly string[] => {
  const keptCommands = callbackKeep.filter((command) => command !== nonBlockingSwitch).map(toCanonicalCommand)
  return [...new Set([...Object.values(callbackCommands), ...keptCommands])]
}

/** The needed commands that the vendor does not send under any of their names. */
export const findMissingCommands = (
  configured: readonly string[],
  needs: Pick<CallbackRequirements, 'callbackKeep'>,
): readonly string[] => {
  const subscribed = new Set(configured.map(toCanonicalCommand))
  return listRequiredCommands(needs).filter((command) => !subscribed.has(command))
}

/** `off` = none are sent; `other-address` = they go elsewhere; the rest go to this ledger, which refuses or lacks some. */
export type CallbackConfigProblem = 'off' | 'other-address' | 'other-path-secret' | 'commands-missing' | 'unsigned' | 'other-token'

/** Finds out why callbacks do not reach a ledger, as far as the vendor's configuration is to blame. */
export const findCallbackConfigProblems = (
  { url, commands, token }: CallbackConfig,
  needs: CallbackRequirements,
): readonly CallbackConfigProblem[] => {
  if (url === undefined) {
    return ['off']
  }
  // As it was typed into a console: `HTTPS://Host:443` is `https://host`.
  const address = URL.parse(url)?.href ?? url
  const [host = '', ...path] = address.split(callbackPath)
  if (path.length === 0 || (needs.publicUrl ?? host) !== host) {
    return ['other-address']
  }
  const { callbackPathSecret, callbackTokens } = needs
  const flaws: Readonly<Record<Exclude<CallbackConfigProblem, 'off' | 'other-address'>, boolean>> = {
    'other-path-secret': address !== buildCallbackUrl(host, callbackPathSecret),
    'commands-missing': findMissingCommands(commands, needs).length > 0,
    unsigned: callbackTokens.length > 0 && token === undefined,
    'other-token': callbackTokens.length > 0 && token !== undefined && !callbackTokens.includes(token),
  }
  return (Object.keys(flaws) as (keyof typeof flaws)[]).filter((flaw) => flaws[flaw])
}
