import { api, type Schemas } from '../api/client.js'
import { hasIndexLag } from '../api/completeness.js'
import { markName } from '../components/sentence.js'
import { useEventDescriptions } from '../events/describe-event.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

export type Anomaly = Schemas['AnomaliesItem']

export const getAnomalyKey = ({ kind, eventIds }: Anomaly): string => `${kind} ${eventIds.join(' ')}`

/** Returns the number of anomalies that need a review. Routine actions are not counted. */
export const useOpenAnomalyCount = (): number | undefined => {
  const options = { refetchInterval: 15_000, meta: { skipsNotices: true } }
  const { data } = api.useQuery('get', '/v1/audit/anomalies/open', { params: { query: { routine: false } } }, options)
  return hasIndexLag(data) ? undefined : data?.open
}

/** Returns a function that summarizes an anomaly in one sentence. Display the result with `Sentence`. */
export const useAnomalySummary = (): ((anomaly: Anomaly) => string) => {
  const { anomalySummaries: texts, operations, duration } = useUiStrings()
  const { getTitle, describeActor, describeRequester } = useEventDescriptions()
  const formatTime = useTimeFormat()
  const describeAction = (type: string): string => texts.actions[type] ?? getTitle(type)
  return (anomaly) => {
    switch (anomaly.kind) {
      case 'outside-action': {
        const { actor, type, newOwner } = anomaly
        return texts[anomaly.kind](
          describeActor(actor),
          newOwner === undefined ? describeAction(type) : texts.madeOwner(markName(newOwner)),
        )
      }
      case 'owner-change-unreported':
      case 'owner-gap':
        return texts[anomaly.kind](markName(anomaly.expected), markName(anomaly.found))
      case 'late-callback':
        return texts[anomaly.kind](getTitle(anomaly.type), duration(anomaly.delayMs / 1000))
      case 'changed-after-destroy':
        return texts[anomaly.kind](describeActor(anomaly.actor), describeAction(anomaly.type), formatTime(anomaly.destroyedAt))
      case 'confirmed-by-reconciliation':
      case 'accepted-but-not-done':
        return texts[anomaly.kind](describeRequester(anomaly.requestedBy), operations.kinds[anomaly.operation])
      case 'operator-new-to-room': {
        const { actor, onBehalfOf, type, newOwner, routine } = anomaly
        const who = onBehalfOf ? describeRequester({ id: actor.id, onBehalfOf }) : describeActor(actor)
        if (routine && newOwner !== undefined) {
          return texts.handover(who, markName(newOwner))
        }
        return texts[anomaly.kind](who, newOwner === undefined ? describeAction(type) : texts.madeOwner(markName(newOwner)))
      }
      case 'implausible-time':
        return texts[anomaly.kind](getTitle(anomaly.type), anomaly.claimedAt)
      case 'events-missing':
        return texts[anomaly.kind](anomaly.missing)
    }
  }
}
