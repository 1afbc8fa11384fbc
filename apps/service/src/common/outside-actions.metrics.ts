import { registerCounter, type Settings } from '#platform'

const outsideActionsTotal = registerCounter(
  'room_ledger_outside_actions_total',
  'Owner changes and endings by neither the owner, a command, nor a trusted account. Imported ones are excluded',
  [],
)

/** Returns a function that counts an account's outside action, unless the account is trusted. */
export const createOutsideActionCounter =
  ({ trustedOperators }: Settings['live']) =>
  (actorId: string): void =>
    outsideActionsTotal.inc(Number(!trustedOperators.includes(actorId)))
