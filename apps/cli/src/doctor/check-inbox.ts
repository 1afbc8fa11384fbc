import { join } from 'node:path'
import { listDamagedInboxFiles } from '#ledger/inbox'
import type { Settings } from '#platform/settings'
import { describeBacklog, tryReadBacklog } from '../common/local-inbox.js'
import { createErrorFinding, createNoteFinding, type DoctorFinding } from './finding.js'

export function* checkInbox({ dataDir, live }: Settings): Generator<DoctorFinding> {
  const backlog = tryReadBacklog(dataDir)
  if (typeof backlog === 'string') {
    yield createErrorFinding('inbox', backlog)
  } else if (backlog.waiting > 0) {
    yield createErrorFinding(
      'inbox',
      `${describeBacklog(backlog)}. Run the service with a working store until the inbox has drained, and keep DATA_DIR until then`,
    )
  } else if (live.callbackInboxBytes === 0) {
    yield createNoteFinding('inbox', 'LIVE_CALLBACK_INBOX_MB is 0, so callbacks are missed while the store is unavailable')
  }
  for (const name of listDamagedInboxFiles(dataDir)) {
    yield createErrorFinding(
      'inbox',
      `${join(dataDir, name)} is a damaged inbox, so callbacks may be missing. Follow docs/how-to/ride-out-an-outage.md, then delete the file`,
    )
  }
}
