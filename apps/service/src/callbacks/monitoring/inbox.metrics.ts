import { listDamagedInboxFiles, type Inbox } from '#ledger/inbox'
import { registerCounter, registerGauge, type Settings } from '#platform'

const drainedTotal = registerCounter('room_ledger_inbox_drained_total', 'Callbacks drained from the inbox, by result', ['result'])

export const countDrainedCallback = (result: string): void => drainedTotal.inc({ result })

export const registerInboxGauges = (inbox: Inbox, { live, dataDir }: Settings): void => {
  registerGauge('room_ledger_inbox_waiting', 'Callbacks in the inbox that are not in the store yet', () => inbox.backlog.waiting)
  registerGauge('room_ledger_inbox_oldest_age_seconds', 'How long the oldest callback in the inbox has waited, or 0', () => {
    const { oldestReceivedAt } = inbox.backlog
    return oldestReceivedAt === null ? 0 : Math.max(0, Date.now() - Date.parse(oldestReceivedAt)) / 1000
  })
  registerGauge('room_ledger_inbox_bytes', 'The space that the callbacks in the inbox use', () => inbox.usedBytes)
  registerGauge('room_ledger_inbox_limit_bytes', 'The size limit of the inbox, or 0 if it is disabled', () => live.callbackInboxBytes)
  registerGauge('room_ledger_inbox_damaged_files', 'Damaged inbox files that were set aside', () => listDamagedInboxFiles(dataDir).length)
}
