import { useState } from 'react'
import { buildChangeOwnerCommand } from '../commands/command.js'
import { CommandDialog } from '../commands/command-dialog.js'
import type { RoomState } from '../commands/conflicts.js'
import { OperationProgress } from '../commands/progress.js'
import { api, type Schemas } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadMore } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { Button, QueryResult, Section } from '../components/page.js'
import { IdField } from '../components/pickers.js'
import { RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

/** Lists the rooms that an account currently owns. The user can transfer several at once and follow each transfer's progress. */
export const OwnedRooms = ({ account }: { readonly account: string }) => {
  const { account: texts, fields, rooms } = useUiStrings()
  const canCommand = useHasScope()('rooms:command')
  const [selectedIds, setSelectedIds] = useState<readonly string[]>([])
  const [roomsToTransfer, setRoomsToTransfer] = useState<readonly RoomState[]>()
  const [operations, setOperations] = useState<readonly Schemas['Operation'][]>([])
  const init = { params: { query: { owner: account, status: 'live', limit: 500 } } } as const
  const query = api.useInfiniteQuery('get', '/v1/broadcasts', init, {
    ...paginationOptions,
    refetchInterval: 3_000,
  })
  const loadMore = useLoadMore(query)
  const owned = (query.data ? flattenPages(query.data) : []).filter(({ owners }) => owners.at(-1)?.account === account)
  // Derive the selection from the current list, so that a room whose owner has changed since it was selected is not transferred.
  const selectedRooms = owned.filter(({ roomId }) => selectedIds.includes(roomId))
  const toRoomState = ({ roomId, life, roomName }: Schemas['Broadcast']): RoomState => ({
    roomId,
    life,
    status: 'active',
    owner: account,
    info: { roomName },
    pendingOperations: [],
  })
  const toggle = (roomId: string) =>
    setSelectedIds(selectedIds.includes(roomId) ? selectedIds.filter((id) => id !== roomId) : [...selectedIds, roomId])
  const columns: readonly TableColumn<Schemas['Broadcast']>[] = [
    {
      title: rooms.room,
      cell: ({ roomId, roomName }) => (
        <span className="row nowrap">
          {canCommand && (
            <input
              type="checkbox"
              aria-label={texts.select(roomId)}
              checked={selectedIds.includes(roomId)}
              onChange={() => toggle(roomId)}
            />
          )}
          <RoomLink roomId={roomId} name={roomName} />
        </span>
      ),
    },
    { title: texts.ownerSince, className: 'when', cell: ({ owners }) => <Time at={owners.at(-1)!.since} isRelative /> },
  ]
  return (
    <Section
      title={texts.ownedNow}
      actions={
        canCommand &&
        owned.length > 0 && (
          <>
            <Button kind="plain" label={texts.selectAll} onClick={() => setSelectedIds(owned.map(({ roomId }) => roomId))} />
            <Button
              label={texts.transfer(selectedRooms.length)}
              disabled={selectedRooms.length === 0}
              onClick={() => setRoomsToTransfer(selectedRooms.map(toRoomState))}
            />
          </>
        )
      }
    >
      {operations.length > 0 && (
        <div role="status" className="stack">
          {operations.map(({ operationId, roomId }) => (
            <OperationProgress key={operationId} operationId={operationId} roomId={roomId} withRoom />
          ))}
        </div>
      )}
      <QueryResult query={query}>
        {() => (
          <Table
            label={texts.ownedNow}
            columns={columns}
            rows={owned}
            pageSize={10}
            keyOf={({ roomId }) => roomId}
            emptyText={texts.ownsNone}
            onEnd={loadMore}
            hasMore={query.hasNextPage}
          />
        )}
      </QueryResult>
      {roomsToTransfer && (
        <CommandDialog
          title={texts.transfer(roomsToTransfer.length)}
          rooms={roomsToTransfer}
          onClose={() => setRoomsToTransfer(undefined)}
          onSent={(started) => {
            setOperations((previous) => [...started, ...previous])
            setSelectedIds([])
          }}
          command={(read, _, unsentRooms) => unsentRooms.map(({ roomId }) => buildChangeOwnerCommand(roomId, read('newOwner')))}
        >
          <IdField suggest="accounts" label={fields.newOwner} name="newOwner" required />
        </CommandDialog>
      )}
    </Section>
  )
}
