import { feedStreams, readConsumerRegistry } from '#feed'
import { getWebhookSettings, webhookStreamNames } from '#feed/deliveries'
import type { CarryOverReport } from '#ledger/restore'
import type { TimeSpan } from '#room'
import type { EventLog, RecordedEvent } from '#store'
import { formatCount, toSingleLine } from '../common/run-command.js'

const formatList = (heading: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : [heading, ...items.map((item) => `  ${toSingleLine(item)}`)]

const describeErasure = ({ erasureId, requestedAt, reason }: CarryOverReport['erasures'][number]): string =>
  `erasure ${erasureId}, requested ${requestedAt}: ${reason ?? ''}`

const formatPeriod = ({ from, to }: TimeSpan): string => `from ${new Date(from).toISOString()} to ${new Date(to).toISOString()}`

/** It names the gaps too, because the same period may now contain others, such as the gap of this restore. */
const describeResolution = (resolution: CarryOverReport['lostResolutions'][number]): string =>
  `resolution ${formatPeriod(resolution)} (gaps ${resolution.gaps.map(formatPeriod).join(', ')}): ${resolution.reason ?? ''}`

const describeDecision = ({ stream, type, data }: RecordedEvent): string | undefined => {
  const { holdId, roomId, account, reason, name, number } = data as Partial<Record<string, string>>
  const period = data['query'] as Partial<Record<'from' | 'to', string>> | undefined
  const hold = `legal hold ${holdId} on ${roomId === undefined ? `account ${account}` : `room ${roomId}`}: ${reason ?? ''}`
  const subscriber = `${stream === webhookStreamNames.registry ? 'webhook' : 'consumer'} ${name}`
  const descriptions: Partial<Record<string, string | undefined>> = {
    ApiKeyChanged: `API key ${(data['key'] as { readonly id?: string } | undefined)?.id} was ${String(data['change'])}`,
    LegalHoldPlaced: hold,
    LegalHoldReleased: `release of ${hold}`,
    ConsumerRegistered: `${subscriber} was created`,
    ConsumerChanged: data['renewedAt'] ? undefined : `${subscriber} was changed`,
    ConsumerRemoved: `${subscriber} was deleted`,
    RestoreAcknowledged: `record of restore ${number}`,
    RetentionPaused: 'retention and erasures were paused until POST /v1/retention/resume',
    RetentionResumed: 'retention and erasures were resumed',
    AuditAccessed: period?.from && `coverage gaps were declared from ${period.from} to ${period.to}`,
  }
  return descriptions[type]
}

const describeLimits = ({ isComplete, erasures, expiredEvents }: CarryOverReport): readonly string[] => {
  const lines: string[] = []
  if (!isComplete) {
    lines.push(
      'There is no readable ledger with all the decisions made after the backup, so retention, erasures, and every webhook are paused. Use your own records to repeat the missing legal holds and releases, and call POST /v1/retention/resume. Then repeat the missing erasures and webhook changes, and resume each webhook that should still receive events.',
    )
  } else if (erasures.length === 0) {
    lines.push('The backup contains every erasure that was recorded in the replaced ledger.')
  }
  if (erasures.length > 0) {
    lines.push(
      'To import the callbacks of the lost period, list the erased accounts with room-ledger import --erased FILE. Include the earlier callbacks of the broadcasts that were live then.',
    )
  }
  if (expiredEvents > 0) {
    lines.push(
      `The backup brings back ${formatCount(expiredEvents, 'expired event')}. Expired data cannot be matched to later erasures. The next retention run empties it again.`,
    )
  }
  return lines
}

const listSubscribers = async (log: EventLog): Promise<readonly string[]> => {
  const webhooks = Array.from(await readConsumerRegistry(log, webhookStreamNames.registry), ([name, webhook]) => {
    const { url, state } = getWebhookSettings(webhook)
    // The rest of the URL may contain a secret.
    return `webhook ${name} (${URL.parse(url)?.origin}) ${state === 'active' ? 'delivers once the service starts' : `is ${state}`}`
  })
  return [...webhooks, ...(await readConsumerRegistry(log, feedStreams.registry)).keys().map((name) => `consumer ${name}`)]
}

/** Says what a restore has carried over, and what is left for the operator. */
export const describeCarryOver = async (report: CarryOverReport, restored: EventLog): Promise<string> => {
  const { decisions, erasures, lostResolutions, usedKeys } = report
  return [
    ...formatList('Carried over the decisions that the backup lacks:', [
      ...decisions.flatMap((decision) => describeDecision(decision) ?? []),
      ...erasures.filter(({ isApplied }) => isApplied).map(describeErasure),
      ...(usedKeys > 0 ? [formatCount(usedKeys, 'used idempotency key')] : []),
    ]),
    ...formatList(
      'Repeat these erasures with room-ledger erase or POST /v1/erasures, because their accounts may be in the backup:',
      erasures.filter(({ isApplied }) => !isApplied).map(describeErasure),
    ),
    ...formatList(
      'These resolutions of coverage gaps were not carried over, because they may rest on imports that the backup lacks. Repeat the imports, and then resolve the gaps again with POST /v1/coverage/resolutions:',
      lostResolutions.map(describeResolution),
    ),
    ...formatList(
      'These subscribers may have events that the backup lacks, and should reload their data:',
      await listSubscribers(restored),
    ),
    ...describeLimits(report),
  ].join('\n')
}
