import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import type { Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Dialog } from '../components/form.js'
import { RoomLink } from '../components/inline.js'
import { Button, ErrorNotice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { CommandDialog, type Retry } from './command-dialog.js'
import { fetchRoomState, type RoomState } from './conflicts.js'
import { roomDialogs } from './dialogs.js'
import { OperationParameters } from './operation-parameters.js'

/** The values with which a retry's dialog opens. */
export interface RetryRequest {
  readonly operation: Schemas['Operation']
  readonly room: RoomState
  /** The room as it was known when the operation was requested. */
  readonly seenRoom: RoomState
  /** Receives the new operation. */
  readonly onRetried?: Retry['onSent']
}

/** Keeps a retry's dialog apart from its button, because a list can move the button's row out of view while the user types. */
export const useRetryDialog = () => {
  const [request, setRequest] = useState<RetryRequest>()
  return { openRetry: setRequest, retryDialog: request && <RetryDialog {...request} onClose={() => setRequest(undefined)} /> }
}

const isPlaceholder = (value: unknown): boolean => /^erased:\d+$/.test(String(value))

interface RetryButtonProps extends Pick<RetryRequest, 'operation'> {
  /** The `openRetry` of `useRetryDialog`. */
  readonly onOpen: (request: RetryRequest) => void
}

/** A button that retries a rejected operation as a new operation, in the command's own dialog. */
export const RetryButton = ({ operation, onOpen }: RetryButtonProps) => {
  const { states, operations } = useUiStrings()
  const canCommand = useHasScope()('rooms:command')
  const { kind, roomId, status, requestedAt } = operation
  // This is not a query, because each click needs the current room instead of a cached one.
  const { mutate, error, reset } = useMutation({
    mutationFn: () =>
      Promise.all([fetchRoomState(roomId), fetchRoomState(roomId, { knownAt: requestedAt, retryOf: operation.operationId })]),
    onSuccess: ([current, seen]) => onOpen({ operation, room: current.room, seenRoom: seen.room }),
  })
  // An erasure has removed part of such a command.
  const isErased = Object.values(operation.parameters).some((value) => value === null || isPlaceholder(value))
  if (!canCommand || status !== 'rejected' || isErased) {
    return null
  }
  return (
    <>
      <Button label={states.retry} onClick={() => mutate()} />
      {error && (
        <Dialog title={operations.kinds[kind]} onClose={reset}>
          <ErrorNotice error={error} onRetry={mutate} />
        </Dialog>
      )}
    </>
  )
}

const RetryDialog = ({ operation, room, seenRoom, onRetried, onClose }: RetryRequest & { readonly onClose: () => void }) => {
  const { kinds } = useUiStrings().operations
  const { kind, roomId, parameters, reason, requestedBy } = operation
  const onBehalfOf = isPlaceholder(requestedBy.onBehalfOf) ? undefined : requestedBy.onBehalfOf
  const retry = { parameters, reason, onBehalfOf, seenRoom, onSent: onRetried }
  if (kind !== 'create-room') {
    const RoomDialog = roomDialogs[kind]
    return <RoomDialog room={room} retry={retry} onClose={onClose} />
  }
  const command = () => ({ method: 'POST', path: '/v1/rooms', body: { roomId, ...parameters } }) as const
  return (
    <CommandDialog title={kinds[kind]} retry={retry} command={command} onClose={onClose}>
      <RoomLink roomId={roomId} />
      <OperationParameters operation={operation} />
    </CommandDialog>
  )
}
