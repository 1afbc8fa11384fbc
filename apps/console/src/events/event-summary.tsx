import { api } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Sentence } from '../components/sentence.js'
import { useUiStrings } from '../preferences/preferences.js'
import { useEventDescriptions, type DescribedEvent } from './describe-event.js'

/** Summarizes an event in one sentence. The vendor's callback does not say who requested a command, so this may fetch the operation. */
export const EventSummary = ({ event }: { readonly event: DescribedEvent }) => {
  const { summarize } = useEventDescriptions()
  const { ambiguous } = useUiStrings().actor
  const { operationId = '', actor, data } = event
  const needsOperation = operationId !== '' && actor?.kind === 'apiClient' && !data.requestedBy
  const enabled = useHasScope()('rooms:read') && needsOperation
  const { data: operation } = api.useQuery('get', '/v1/operations/{operationId}', { params: { path: { operationId } } }, { enabled })
  const requestedBy = needsOperation ? operation?.requestedBy : data.requestedBy
  const attribution = needsOperation ? operation?.confirmation?.attribution : event.attribution
  const summary = summarize({ ...event, data: { ...data, requestedBy } })
  return <Sentence text={requestedBy && attribution === 'ambiguous' ? `${summary} ${ambiguous}` : summary} />
}
