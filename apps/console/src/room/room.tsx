import { useParams } from '@tanstack/react-router'
import { useState } from 'react'
import { RoomOperationsProgress } from '../commands/progress.js'
import { api, toProblem } from '../api/client.js'
import { useLiveRoom } from '../api/live-events.js'
import { RoomOperations } from '../operations/operations.js'
import { ErrorNotice, QueryResult, LoadingIndicator, Notice, Page } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { RoomActions, ReconcileButton } from './actions.js'
import { usePointInTimeParams } from './shared.js'
import { RoomHistory } from './history.js'
import { PointInTimeForm } from './point-in-time.js'
import { OwnerTrail } from './owner-trail.js'
import { RoomSummary } from './room-summary.js'

/** Shows everything that the ledger knows about a room, either now or at another point in time. */
export const RoomPage = () => {
  const { roomId } = useParams({ from: '/rooms/$roomId' })
  const texts = useUiStrings().room
  const asOf = usePointInTimeParams()
  const isNow = !asOf.at && !asOf.knownAt
  const [reconcileMessage, setReconcileMessage] = useState<string>()
  useLiveRoom(roomId)
  const room = api.useQuery('get', '/v1/rooms/{roomId}', { params: { path: { roomId } } })
  const pastRoom = api.useQuery('get', '/v1/rooms/{roomId}', { params: { path: { roomId }, query: asOf } }, { enabled: !isNow })
  const { data } = room
  const shown = isNow ? room : pastRoom
  const hasState = shown.data || !shown.error
  const isNotFound = toProblem(room.error).status === 404

  return (
    <Page
      title={data?.info.roomName || roomId}
      actions={
        data ? (
          <RoomActions room={data} onChecked={setReconcileMessage} />
        ) : (
          isNotFound && <ReconcileButton roomId={roomId} onChecked={setReconcileMessage} />
        )
      }
    >
      <RoomOperationsProgress roomId={roomId} pending={data?.pendingOperations ?? []}>
        {reconcileMessage && <p>{reconcileMessage}</p>}
      </RoomOperationsProgress>
      {!data && room.isPending && <LoadingIndicator />}
      {!data && isNotFound && <Notice title={texts.notFound}>{texts.notFoundDetail}</Notice>}
      {!data && !isNotFound && <ErrorNotice error={room.error} />}
      {data && (
        <>
          <QueryResult query={shown}>{(room) => <RoomSummary room={room} isNow={isNow} />}</QueryResult>
          {/* Before the room's first event, there is no trail or history, and the error above says so. */}
          {hasState && <OwnerTrail roomId={roomId} position={data.position} life={(shown.data ?? data).life} />}
          <PointInTimeForm roomId={roomId} />
          {hasState && <RoomHistory roomId={roomId} position={data.position} />}
        </>
      )}
      <RoomOperations roomId={roomId} />
    </Page>
  )
}
