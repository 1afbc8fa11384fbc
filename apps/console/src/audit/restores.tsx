import { api } from '../api/client.js'
import { Reason } from '../components/inline.js'
import { Section } from '../components/page.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

export const useRestores = () => api.useQuery('get', '/v1/audit/restores', {}, { refetchOnWindowFocus: false }).data?.items ?? []

/** Lists the backup restores that an administrator has acknowledged. Renders nothing if there are none. */
export const RestoreList = () => {
  const { restores: texts, actor } = useUiStrings()
  const restores = useRestores()
  if (restores.length === 0) {
    return null
  }
  return (
    <Section title={texts.title} description={texts.description}>
      <ul className="items">
        {restores.map(({ eventId, reason, acknowledgedAt, acknowledgedBy, checkpoint }) => (
          <li key={eventId}>
            <p>
              <Reason reason={reason} reasonErased={reason === null} />
              <span className="line quiet">
                {texts.acknowledgedBy(actor.requester(acknowledgedBy))} {checkpoint && texts.lostCheckpoint(checkpoint.size)}
              </span>
            </p>
            <span className="quiet">
              <Time at={acknowledgedAt} isRelative />
            </span>
          </li>
        ))}
      </ul>
    </Section>
  )
}
