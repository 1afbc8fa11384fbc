import { nonBlockingHooksFlag } from '#live-engine'
import { isBeforeHookCommand } from '#room'
import { createNoteFinding, type DoctorFinding } from './finding.js'

const topic = 'before-hooks'

const listBeforeHooks = (commands: readonly string[]): readonly string[] =>
  commands.filter((command) => isBeforeHookCommand(command) && command !== nonBlockingHooksFlag)

/**
 * Explains how the enabled before-hooks affect gifts. A before-hook is a callback that asks for approval before the vendor acts.
 * @param commands the callback types that are enabled at the vendor
 */
export const checkBeforeHooks = (commands: readonly string[], forwardUrls: readonly string[]): readonly DoctorFinding[] => {
  const isForwarded = forwardUrls.length > 0
  const isNonBlocking = commands.includes(nonBlockingHooksFlag)
  if (isForwarded && isNonBlocking) {
    const risk = `${nonBlockingHooksFlag} is on. If your backend charges for gifts, they go through unpaid while it or the ledger is down or slow.`
    return [createNoteFinding(topic, `${risk} Use the vendor's console to turn the switch off.`)]
  }

  const hooks = listBeforeHooks(commands)
  if (hooks.length === 0 || isNonBlocking) {
    return []
  }
  const waiting = `The vendor waits up to 2 s for the ledger's response to ${hooks.join(', ')}.`
  // Chat hooks (`Group.`) do not involve gifts, and the vendor documents the non-blocking switch only for `Live.` hooks.
  if (!hooks.some((command) => command.startsWith('Live.'))) {
    return [createNoteFinding(topic, `${waiting} While the ledger is down, the vendor applies its own rule for a failed hook.`)]
  }
  if (isForwarded) {
    const blocking = 'While the ledger or your backend is down, the vendor blocks every gift, so no gift goes through unpaid.'
    return [createNoteFinding(topic, `${waiting} ${blocking}`)]
  }
  const offer = `Nothing is forwarded, so no backend charges in this hook. To let gifts through during an outage, turn on ${nonBlockingHooksFlag} by running connect with --non-blocking.`
  return [createNoteFinding(topic, `${waiting} While the ledger is down, the vendor blocks every gift. ${offer}`)]
}

/**
 * Warns if another backend currently approves or denies the vendor's before-hooks. After the callback URL changes, this service would
 * approve all of them.
 * @param commands the callback types that the vendor sends to that backend
 */
export const checkBeforeHookTakeover = (commands: readonly string[], forwardUrls: readonly string[]): readonly DoctorFinding[] => {
  const hooks = listBeforeHooks(commands)
  if (hooks.length === 0 || forwardUrls.length > 0) {
    return []
  }
  const change = `Another backend responds to ${hooks.join(', ')} today. After this change, the ledger will approve every request.`
  return [
    createNoteFinding(
      topic,
      `${change} If that backend charges for gifts, they will go through unpaid: set LIVE_CALLBACK_FORWARD_URL first.`,
    ),
  ]
}
