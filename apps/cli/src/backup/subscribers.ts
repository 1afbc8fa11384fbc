import { isDeepStrictEqual } from 'node:util'
import { feedStreams, readConsumerRegistry, type ConsumerRegistration, type ConsumerRegistry } from '#feed'
import { getWebhookSettings, webhookStreamNames } from '#feed/deliveries'
import type { EventLog } from '#store'

export interface Subscribers {
  readonly webhooks: ConsumerRegistry
  readonly consumers: ConsumerRegistry
}

export const readSubscribers = async (log: EventLog): Promise<Subscribers> => ({
  webhooks: await readConsumerRegistry(log, webhookStreamNames.registry),
  consumers: await readConsumerRegistry(log, feedStreams.registry),
})

/**
 * Describes what a restore does to webhooks and named consumers. Returns an empty string if there are none.
 * @param replaced Undefined if the ledger that the backup replaces cannot be read.
 */
export const describeRestoredSubscribers = (backup: Subscribers, replaced: Subscribers | undefined): string => {
  const revivedWebhooks = [...backup.webhooks].flatMap(([name, webhook]) => {
    const change = replaced ? describeUndoneChange(webhook, replaced.webhooks.get(name)) : 'may have been deleted or changed'
    // The rest of the URL may contain a secret.
    return change === undefined ? [] : `webhook ${name} (${URL.parse(getWebhookSettings(webhook).url)?.origin}) ${change} after the backup`
  })
  const restoredNames = listNames(backup)
  const lostNames = replaced ? listNames(replaced).filter((name) => !restoredNames.includes(name)) : []
  return [
    formatList(
      'These webhooks return as they were in the backup, and receive events once the service starts. Repeat each change:',
      revivedWebhooks,
    ),
    formatList('These subscribers are not in the backup. Create them again, and reload their data:', lostNames),
    formatList(
      'These subscribers may have events that the backup lacks. They are not notified, so tell them to reload their data:',
      restoredNames,
    ),
  ].join('')
}

const describeUndoneChange = (inBackup: ConsumerRegistration, current: ConsumerRegistration | undefined): string | undefined => {
  if (current?.id !== inBackup.id) {
    return current ? 'was deleted and replaced' : 'was deleted'
  }
  const [before, after] = [getWebhookSettings(inBackup), getWebhookSettings(current)]
  if (before.state === 'active' && after.state !== 'active') {
    return 'was paused'
  }
  return isDeepStrictEqual(before.secrets, after.secrets) ? undefined : 'got a new secret'
}

const listNames = ({ webhooks, consumers }: Subscribers): readonly string[] => [
  ...webhooks.keys().map((name) => `webhook ${name}`),
  ...consumers.keys().map((name) => `consumer ${name}`),
]

const formatList = (heading: string, items: readonly string[]): string =>
  items.length === 0 ? '' : `${[heading, ...items].join('\n  ')}\n`
