import type { LegalHold } from '#ledger'
import { formatCount, toSingleLine } from '../run-command.js'

const formatHolds = (holds: readonly LegalHold[]): string =>
  holds
    .map(({ holdId, roomId, account, placedAt, releasedAt, reason }) => {
      const subject = roomId === undefined ? `account ${account}` : `room ${roomId}`
      const state = releasedAt === null ? 'active' : `released ${releasedAt}`
      return `  ${toSingleLine(`${holdId} ${subject}, placed ${placedAt}, ${state}: ${reason ?? ''}`)}\n`
    })
    .join('')

/**
 * Lists the legal holds and releases that were recorded after the backup. Returns an empty string if there are none.
 * @param currentHolds Undefined if the ledger that the backup replaces cannot be read.
 */
export const describeLostHolds = (currentHolds: readonly LegalHold[] | undefined, holdsInBackup: readonly LegalHold[]): string => {
  const advice = 'Start the service without RETENTION_DAYS, and place the active ones again before you erase anything'
  if (!currentHolds) {
    return `Check your own records for legal holds that were placed after the backup. ${advice}.\n`
  }
  const backupById = new Map(holdsInBackup.map((hold) => [hold.holdId, hold]))
  const lost = currentHolds.filter(({ holdId }) => !backupById.has(holdId))
  const revived = currentHolds.filter(({ holdId, releasedAt }) => releasedAt !== null && backupById.get(holdId)?.releasedAt === null)
  const lostText = `The backup lacks ${formatCount(lost.length, 'legal hold')}. ${advice}:\n${formatHolds(lost)}`
  const revivedText = `The backup lacks the release of ${formatCount(revived.length, 'legal hold')}. Repeat each release:\n${formatHolds(revived)}`
  return (lost.length > 0 ? lostText : '') + (revived.length > 0 ? revivedText : '')
}
