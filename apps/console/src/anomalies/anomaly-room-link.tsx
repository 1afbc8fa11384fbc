import { RoomLink } from '../components/inline.js'
import type { Anomaly } from './open-anomalies.js'

/** Opens the broadcast that an anomaly concerns. */
export const AnomalyRoomLink = ({ anomaly }: { readonly anomaly: Anomaly }) => {
  const { roomId, occurredAt, eventIds } = anomaly
  if ('life' in anomaly && anomaly.life) {
    return <RoomLink roomId={roomId} life={anomaly.life} />
  }
  const operationId = 'operationId' in anomaly ? anomaly.operationId : undefined
  return <RoomLink roomId={roomId} broadcastOf={operationId ? { operationId } : { occurredAt, eventId: eventIds.at(-1) }} />
}
