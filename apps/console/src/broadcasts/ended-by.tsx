import type { Schemas } from '../api/client.js'
import { ActorLabel } from '../components/provenance.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Shows who took a broadcast down, with the reason of a command. For the other endings, it names their kind. */
export const EndedBy = ({ ending }: { readonly ending: Schemas['Ending'] }) => {
  const { kinds } = useUiStrings().takedowns
  if (ending.kind === 'command') {
    return <ActorLabel {...ending} source="callback" />
  }
  return (
    <>
      <span className={ending.kind === 'unknown' ? 'line unsure' : 'line'}>{kinds[ending.kind]}</span>
      {ending.kind === 'other' && <ActorLabel actor={ending.actor} source="callback" />}
    </>
  )
}
