import { unquote } from './raw-values.js'

export type Environment = Readonly<Record<string, string | undefined>>

/** Checks whether a variable has a value. An empty string or an empty pair of quotes counts as unset. */
export const isVariableSet = (env: Environment, variable: string): boolean => unquote(env[variable] ?? '') !== ''

/** These variables also apply to the sandbox, so setting them does not mean that the real vendor API is configured. */
const sharedVariables = ['LIVE_RATE_LIMIT', 'LIVE_TIMEOUT_MS', 'LIVE_CALLBACK_INBOX_MB', 'LIVE_RECORD_ON_AIR']

/** Lists the variables for the real vendor API that are set in the environment, including any with misspelled names. */
export const listVendorVariables = (env: Environment): readonly string[] =>
  Object.keys(env).filter(
    (name) => /^\W*LIVE_/i.test(name) && !sharedVariables.includes(name) && !isKubernetesVariable(name) && isVariableSet(env, name),
  )

/**
 * Checks whether any vendor variable is set. The service falls back to the sandbox only if none is set. Otherwise, one missing or
 * misspelled variable would connect a ledger of real rooms to an empty sandbox.
 */
export const isVendorConfigured = (env: Environment): boolean => listVendorVariables(env).length > 0

/** Recognizes the variables that Kubernetes injects for every service, such as `EVENTSTORE_SERVICE_HOST` and `LIVE_PORT_80_TCP_ADDR`. */
export const isKubernetesVariable = (name: string): boolean =>
  /_(SERVICE_(HOST|PORT(_\w+)?)|PORT(_\d+_(TCP|UDP)(_(PROTO|PORT|ADDR))?)?)$/.test(name)

const firstInheritedDescriptor = 3

/** Returns the file descriptors of the listening sockets that systemd has passed to this process. See sd_listen_fds(3). */
export const listInheritedSockets = ({ LISTEN_PID: pid, LISTEN_FDS: count = '' }: Environment): readonly number[] => {
  const isRecipient = pid === String(process.pid)
  return isRecipient && /^\d{1,3}$/.test(count) ? Array.from({ length: Number(count) }, (_, index) => firstInheritedDescriptor + index) : []
}
