import type { Schemas } from '../api/client.js'
import { ActorLabel, ImportedBadge } from '../components/provenance.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Names the kind of an ending. For a takedown, it also shows who ended the broadcast, with the reason of a command. */
export const EndedBy = ({ ending }: { readonly ending: Schemas['Ending'] }) => {
  const { kinds, afterTakeover } = useUiStrings().takedowns
  const { kind, actor } = ending
  const showsActor = actor && (kind === 'command' || kind === 'other' || ending.afterTakeover)
  return (
    <>
      <span className={kind === 'unknown' ? 'line unsure' : 'line'}>{ending.afterTakeover ? afterTakeover : kinds[kind]}</span>
      {showsActor && <ActorLabel {...ending} actor={actor} source="callback" />}
      {ending.imported && <ImportedBadge />}
    </>
  )
}
