import { nonBlockingHooksFlag } from '#live-engine'
import { isBeforeHookCommand } from '#room'
import { createNoteFinding, type DoctorFinding } from './finding.js'

const topic = 'before-hooks'

const listBeforeHooks = (commands: readonly string[]): readonly string[] =>
  commands.filter((command) => isBeforeHookCommand(command) && command !== nonBlockingHooksFlag)

/**
 * Reports whether viewers can still send gifts during an outage. This depends on the enabled before-hooks, which are callbacks that the
 * vendor sends to request approval for an action.
 * @param commands the callback types that are enabled at the vendor
 */
export const checkBeforeHooks = (commands: readonly string[], forwardUrls: readonly string[]): readonly DoctorFinding[] => {
  const isForwarded = forwardUrls.length > 0
  const isNonBlocking = commands.includes(nonBlockingHooksFlag)
  if (isForwarded && isNonBlocking) {
    const risk = `${nonBlockingHooksFlag} is on. If your backend charges viewers for gifts, they can send gifts without paying whenever your backend or the ledger is down or slow.`
    return [createNoteFinding(topic, `${risk} Use the vendor's console to turn this option off.`)]
  }

  const hooks = listBeforeHooks(commands)
  if (hooks.length === 0 || isNonBlocking) {
    return []
  }
  const waiting = `The vendor waits up to 2 s for the ledger's response to ${hooks.join(', ')}.`
  // Chat callbacks (`Group.*`) do not involve gifts, and the vendor documents the non-blocking option only for `Live.*` callbacks.
  if (!hooks.some((command) => command.startsWith('Live.'))) {
    return [
      createNoteFinding(
        topic,
        `${waiting} While the ledger is down, these callbacks fail, and the vendor decides whether to allow each action.`,
      ),
    ]
  }
  if (isForwarded) {
    const blocking = 'While the ledger or your backend is down, the vendor blocks every gift, so viewers cannot send gifts without paying.'
    return [createNoteFinding(topic, `${waiting} ${blocking}`)]
  }
  const offer = `Callbacks are not forwarded, so the ledger approves every gift. If your backend charges for gifts, set LIVE_CALLBACK_FORWARD_URL. Otherwise, to allow gifts during an outage, enable ${nonBlockingHooksFlag} by running 'room-ledger connect --non-blocking'.`
  return [createNoteFinding(topic, `${waiting} While the ledger is down, the vendor blocks every gift. ${offer}`)]
}

/**
 * Warns if another backend currently handles the vendor's approval callbacks (before-hooks). After the callback URL changes, this service
 * would receive them instead and approve every request.
 * @param commands the callback types that the vendor sends to that backend
 */
export const checkExistingBeforeHookBackend = (commands: readonly string[], forwardUrls: readonly string[]): readonly DoctorFinding[] => {
  const hooks = listBeforeHooks(commands)
  if (hooks.length === 0 || forwardUrls.length > 0) {
    return []
  }
  const change = `Another backend currently handles ${hooks.join(', ')}. After this change, the ledger will approve every request.`
  return [
    createNoteFinding(
      topic,
      `${change} If your current backend charges viewers for gifts, set LIVE_CALLBACK_FORWARD_URL first. Otherwise, viewers can send gifts without paying.`,
    ),
  ]
}
