// A person who signed in with OIDC is recorded by a credential ID and a name. An erasure of either removes the name and keeps the ID.
import { isRequester, type Requester } from '#room'
import type { JsonObject, RecordedEvent } from '#store'

/** The records of consumers, webhooks, and drift decisions call their requester `by`. */
const getRequesterField = (data: JsonObject): string => ('requestedBy' in data ? 'requestedBy' : 'by')

const getRequester = ({ data, foreign }: RecordedEvent): Requester | undefined =>
  foreign === undefined ? (data[getRequesterField(data)] as Requester | undefined) : undefined

/** Returns the name of the event's requester, if `person` is that requester's ID or name. */
export const findRequesterName = (event: RecordedEvent, person: string): string | undefined => {
  const requester = getRequester(event)
  return requester && isRequester(requester, person) ? requester.name : undefined
}

export const removeName = (requester: Requester, person: string): Requester => {
  const { name: _name, ...unnamed } = requester
  return isRequester(requester, person) ? unnamed : requester
}

export const removeRequesterName = (event: RecordedEvent, person: string): RecordedEvent => {
  if (findRequesterName(event, person) === undefined) {
    return event
  }
  return { ...event, data: { ...event.data, [getRequesterField(event.data)]: { ...removeName(getRequester(event)!, person) } } }
}
