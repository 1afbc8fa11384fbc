import { useParams } from '@tanstack/react-router'
import { SearchX } from 'lucide-react'
import { useState } from 'react'
import { RoomOperationsProgress, useOperation } from '../commands/progress.js'
import { useStartedOperations } from '../commands/send-commands.js'
import { api, toProblem } from '../api/client.js'
import { useLiveRoom } from '../api/live-events.js'
import { RoomOperations } from './room-operations.js'
import { useFilters } from '../components/filters.js'
import { CopyableText, EmptyState, ErrorNotice, QueryResult, LoadingIndicator, Page } from '../components/page.js'
import { usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { roomPageTexts } from '../texts/room-page.js'
import { RoomActions, ReconcileButton } from './actions.js'
import { BroadcastSummary } from './broadcast-summary.js'
import { usePointInTimeParams, useSelectedLife } from './url-selection.js'
import { hasBroadcastReference, LinkedBroadcast } from './linked-broadcast.js'
import { OnAirSection } from './on-air.js'
import { NotYetKnown, PointInTimeForm } from './point-in-time.js'
import { OwnerTrail } from './owner-trail.js'
import { RoomRecords } from './room-records.js'
import { RoomSummary } from './room-summary.js'

export const RoomPage = () => {
  const { roomId } = useParams({ from: '/rooms/$roomId' })
  const [search] = useFilters()
  return hasBroadcastReference(search) ? <LinkedBroadcast roomId={roomId} /> : <RoomDetails roomId={roomId} />
}

/** Shows everything that the ledger knows about a room, either now or at another point in time. */
const RoomDetails = ({ roomId }: { readonly roomId: string }) => {
  const texts = usePageStrings(roomPageTexts)
  const { trail } = useUiStrings()
  const [search] = useFilters()
  const asOf = usePointInTimeParams()
  const isNow = !asOf.at && !asOf.knownAt
  const [reconcileMessage, setReconcileMessage] = useState<string>()
  useLiveRoom(roomId)
  const room = api.useQuery('get', '/v1/rooms/{roomId}', { params: { path: { roomId } } })
  const pastRoom = api.useQuery('get', '/v1/rooms/{roomId}', { params: { path: { roomId }, query: asOf } }, { enabled: !isNow })
  const { data } = room
  const shown = isNow ? room : pastRoom
  const hasState = shown.data || !shown.error
  const life = useSelectedLife((shown.data ?? data)?.life ?? 1)
  const isNotFound = toProblem(room.error).status === 404
  const isReused = (data?.life ?? 1) > 1
  const describeState = (stateLife: number) =>
    isReused && (life === 'all' || life === stateLife ? trail.broadcastNumber(stateLife) : texts.stateOfOtherBroadcast(stateLife, life))

  return (
    <Page
      title={data?.info.roomName || roomId}
      description={<CopyableText text={roomId} />}
      actions={
        data ? (
          <RoomActions room={data} onChecked={setReconcileMessage} />
        ) : (
          isNotFound && <ReconcileButton roomId={roomId} onChecked={setReconcileMessage} />
        )
      }
    >
      <RoomOperationsProgress roomId={roomId} pending={data?.pendingOperations ?? []}>
        {reconcileMessage && <p className="progress">{reconcileMessage}</p>}
      </RoomOperationsProgress>
      {!data && room.isPending && <LoadingIndicator />}
      {!data && isNotFound && <UnknownRoom roomId={roomId} />}
      {!data && !isNotFound && <ErrorNotice error={room.error} />}
      {data && (
        <>
          {toProblem(shown.error).status === 404 ? (
            <NotYetKnown roomId={roomId} />
          ) : (
            <QueryResult query={shown}>
              {(room) => <RoomSummary room={room} isNow={isNow} description={describeState(room.life)} />}
            </QueryResult>
          )}
          <PointInTimeForm roomId={roomId} />
          {/* Before the room's first event, there is no trail or history. */}
          {hasState && <OwnerTrail roomId={roomId} position={data.position} life={(shown.data ?? data).life} />}
          {/* The totals are always current, so they do not belong in a view of an earlier time. */}
          {isNow && search['life'] !== undefined && life !== 'all' && (
            <BroadcastSummary roomId={roomId} position={data.position} life={life} />
          )}
          {/* The on-air endpoint cannot leave out events that were recorded after "Known at". */}
          {hasState && !asOf.knownAt && life !== 'all' && (
            <OnAirSection
              key={roomId}
              roomId={roomId}
              position={data.position}
              life={life}
              namesBroadcast={isReused}
              isLive={data.status === 'active' && life === data.life}
            />
          )}
        </>
      )}
      {data && hasState && <RoomRecords key={`records ${roomId}`} room={data} life={life} />}
      {!room.isPending && !(data && hasState) && <RoomOperations roomId={roomId} />}
    </Page>
  )
}

/** Says that the ledger does not know the room, or that a create from this tab is still open. */
const UnknownRoom = ({ roomId }: { readonly roomId: string }) => {
  const texts = usePageStrings(roomPageTexts)
  const create = useStartedOperations(roomId).findLast(({ kind }) => kind === 'create-room')
  const { data = create } = useOperation(create?.operationId ?? '', create !== undefined)
  return data && data.status !== 'rejected' ? (
    <EmptyState title={texts.beingCreated} />
  ) : (
    <EmptyState icon={SearchX} title={texts.notFound}>
      {texts.notFoundDetail}
    </EmptyState>
  )
}
