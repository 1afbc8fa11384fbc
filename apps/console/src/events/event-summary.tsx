import { api, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Sentence } from '../components/sentence.js'
import { useEventDescriptions, type DescribedEvent } from './describe-event.js'

/** Returns who requested the command that caused an event. The vendor's callback does not say, so this may fetch the operation. */
export const useRequester = ({ operationId = '', actor, data }: DescribedEvent): Schemas['Requester'] | undefined => {
  const needsOperation = operationId !== '' && actor?.kind === 'apiClient' && !data.requestedBy
  const enabled = useHasScope()('rooms:read') && needsOperation
  const operation = api.useQuery('get', '/v1/operations/{operationId}', { params: { path: { operationId } } }, { enabled })
  return needsOperation ? operation.data?.requestedBy : data.requestedBy
}

/** Summarizes an event in one sentence. */
export const EventSummary = ({ event }: { readonly event: DescribedEvent }) => {
  const { summarize } = useEventDescriptions()
  const requestedBy = useRequester(event)
  return <Sentence text={summarize({ ...event, data: { ...event.data, requestedBy } })} />
}
