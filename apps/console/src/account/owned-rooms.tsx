import { useState } from 'react'
import { BatchProgress } from '../commands/batch-progress.js'
import { buildChangeOwnerCommand } from '../commands/command.js'
import { CommandDialog } from '../commands/command-dialog.js'
import type { RoomState } from '../commands/conflicts.js'
import { FailureLine } from '../commands/failure-line.js'
import type { CommandFailure } from '../commands/send-commands.js'
import { api, type Schemas } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadMore } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { useTabState } from '../api/tab-state.js'
import { Button, QueryResult, Section } from '../components/page.js'
import { IdField } from '../components/pickers.js'
import { RoomLink } from '../components/inline.js'
import { Table, type TableColumn } from '../components/table.js'
import { useTableSearch } from '../components/table-search.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { accountTexts } from '../texts/account.js'

/** Lists the rooms that an account currently owns. The user can transfer several at once and follow each transfer's progress. */
export const OwnedRooms = ({ account }: { readonly account: string }) => {
  const texts = usePageStrings(accountTexts)
  const { fields, rooms } = useUiStrings()
  const canCommand = useHasScope()('rooms:command')
  const [selectedIds, setSelectedIds] = useState<readonly string[]>([])
  const [roomsToTransfer, setRoomsToTransfer] = useState<readonly RoomState[]>()
  const [batches, setBatches] = useTabState<readonly (readonly Schemas['Operation'][])[]>(`transfers from ${account}`, [])
  const [failures, setFailures] = useTabState<readonly CommandFailure[]>(`failed transfers from ${account}`, [])
  const init = { params: { query: { owner: account, status: 'live', limit: 500 } } } as const
  const query = api.useInfiniteQuery('get', '/v1/broadcasts', init, {
    ...paginationOptions,
    refetchInterval: 3_000,
  })
  const loadMore = useLoadMore(query)
  const owned = (query.data ? flattenPages(query.data) : []).filter(({ owners }) => owners.at(-1)?.account === account)
  const search = useTableSearch(owned)
  // Derive the selection from the listed rooms, so that a room is not transferred if its owner has changed or the search hides it.
  const selectedRooms = search.matches.filter(({ roomId }) => selectedIds.includes(roomId))
  const toRoomState = ({ roomId, life, roomName }: Schemas['Broadcast']): RoomState => ({
    roomId,
    life,
    status: 'active',
    owner: account,
    info: { roomName },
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
            <Button kind="plain" label={texts.selectAll} onClick={() => setSelectedIds(search.matches.map(({ roomId }) => roomId))} />
            <Button
              label={texts.transfer(selectedRooms.length)}
              disabled={selectedRooms.length === 0}
              onClick={() => setRoomsToTransfer(selectedRooms.map(toRoomState))}
            />
          </>
        )
      }
    >
      {batches.length + failures.length > 0 && (
        <div role="status" className="stack">
          {failures.map((failure) => (
            <FailureLine key={failure.seenRoom.roomId} failure={failure} />
          ))}
          {batches.map((operations) => (
            <BatchProgress key={operations[0]!.operationId} operations={operations} />
          ))}
        </div>
      )}
      <QueryResult query={query}>
        {() => (
          <Table
            label={texts.ownedNow}
            columns={columns}
            rows={owned}
            search={search}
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
          onSent={({ operations: started, failures: latest }) => {
            const roomIds = new Set([...started, ...latest.map(({ seenRoom }) => seenRoom)].map(({ roomId }) => roomId))
            setFailures((previous) => [...latest, ...previous.filter(({ seenRoom }) => !roomIds.has(seenRoom.roomId))])
            setBatches((previous) => (started.length > 0 ? [started, ...previous] : previous))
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
