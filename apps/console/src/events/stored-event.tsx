import { api, type Schemas } from '../api/client.js'
import { JsonBlock } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'

export const useStoredEvent = (eventId: string) =>
  api.useQuery('get', '/v1/audit/events/{eventId}', { params: { path: { eventId } } }, { staleTime: Infinity })

/** Shows a value as JSON in a collapsible section. */
export const JsonDetails = ({ label, value }: { readonly label: string; readonly value: unknown }) => (
  <details>
    <summary>{label}</summary>
    <JsonBlock value={value} />
  </details>
)

/** Shows the full stored event in a collapsible section. If the event came from a callback, the raw body is included. */
export const StoredEventJson = ({ event: { callback, ...event } }: { readonly event: Schemas['KeptEvent'] }) => {
  const texts = useUiStrings().event
  return (
    <>
      <JsonDetails label={texts.showJson} value={event} />
      {callback?.body && <JsonDetails label={texts.showBody} value={callback.body} />}
    </>
  )
}
