import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useState, type ReactNode } from 'react'
import { api, toProblem, type Schemas } from '../api/client.js'
import { createRoomQueryPredicate } from '../api/live-events.js'
import { useHasScope } from '../api/session.js'
import { Button } from '../components/page.js'
import { Badge, FieldValue, RoomLink, type StatusTone } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { buildChangeOwnerCommand, roomPath, useStartedOperations, type RoomCommand } from './command.js'
import { CommandDialog } from './command-dialog.js'
import { ConfirmRoomIdField } from './dialogs.js'

type Operation = Schemas['Operation']

export const toneByStatus: Readonly<Record<Operation['status'], StatusTone>> = {
  requested: 'busy',
  accepted: 'busy',
  unresolved: 'warn',
  confirmed: 'good',
  rejected: 'bad',
}

interface RoomProgressProps {
  readonly roomId: string
  /** The room's pending operations, including those requested by other users. */
  readonly pending: readonly { readonly operationId: string }[]
  readonly children?: ReactNode
}

/** Shows the progress of a room's commands. The room itself does not change until the vendor confirms a command. */
export const RoomOperationsProgress = ({ roomId, pending, children }: RoomProgressProps) => {
  const ids = new Set([...useStartedOperations(roomId), ...pending].map(({ operationId }) => operationId))
  return (
    <div role="status" className="stack">
      {[...ids].map((operationId) => (
        <OperationProgress key={operationId} operationId={operationId} roomId={roomId} />
      ))}
      {children}
    </div>
  )
}

const isOpen = (status: Operation['status'] | undefined): boolean => status !== 'confirmed' && status !== 'rejected'

/** Shows the status of one operation, and polls until it is confirmed or rejected. */
export const OperationProgress = ({
  operationId,
  roomId,
  withRoom,
}: Pick<Operation, 'operationId' | 'roomId'> & { readonly withRoom?: boolean }) => {
  const texts = useUiStrings().operations
  const { data } = api.useQuery(
    'get',
    '/v1/operations/{operationId}',
    { params: { path: { operationId } } },
    // The event feed reports changes sooner, but users without the `events:read` scope depend on this polling.
    { refetchInterval: ({ state }) => isOpen(state.data?.status) && toProblem(state.error).status !== 404 && 1_000 },
  )
  const queryClient = useQueryClient()
  const hasEnded = data !== undefined && !isOpen(data.status)
  useEffect(() => {
    if (hasEnded) {
      void queryClient.invalidateQueries({ predicate: createRoomQueryPredicate(roomId) })
    }
  }, [hasEnded, queryClient, roomId])
  if (!data) {
    return null
  }
  const detail = data.confirmation?.source === 'reconciliation' ? texts.confirmedByCheck : texts.statusDetails[data.status]
  return (
    <p className="progress">
      {withRoom && <RoomLink roomId={roomId} />} {texts.kinds[data.kind]}{' '}
      <Badge tone={toneByStatus[data.status]}>{texts.statuses[data.status]}</Badge>{' '}
      <span className="quiet">{(data.status === 'rejected' && texts.causes[data.cause ?? '']) || detail}</span>{' '}
      <RetryButton operation={data} />
    </p>
  )
}

const toCommand = ({ kind, roomId, parameters }: Operation): RoomCommand => {
  const path = roomPath(roomId)
  if (kind === 'create-room') {
    return { method: 'POST', path: '/v1/rooms', body: { roomId, ...parameters } }
  }
  if (kind === 'update-room') {
    return { method: 'PATCH', path, body: parameters }
  }
  return kind === 'change-owner' ? buildChangeOwnerCommand(roomId, String(parameters['newOwner'])) : { method: 'DELETE', path }
}

/** A button that retries a rejected operation as a new operation, after showing its parameters for confirmation. */
export const RetryButton = ({ operation }: { readonly operation: Operation }) => {
  const { states, operations } = useUiStrings()
  const canCommand = useHasScope()('rooms:command')
  const [isOpen, setOpen] = useState(false)
  const { kind, roomId, status, reason } = operation
  // An erasure has removed part of such a command.
  const isErased = Object.values(operation.parameters).some((value) => value === null || /^erased:\d+$/.test(String(value)))
  if (!canCommand || status !== 'rejected' || isErased) {
    return null
  }
  const isDangerous = kind === 'destroy-room'
  const dialog = { title: operations.kinds[kind], isDangerous, reason, onClose: () => setOpen(false), command: () => toCommand(operation) }
  return (
    <>
      <Button label={states.retry} onClick={() => setOpen(true)} />
      {isOpen && (
        <CommandDialog {...dialog}>
          <RoomLink roomId={roomId} />
          <OperationParameters operation={operation} />
          {isDangerous && <ConfirmRoomIdField roomId={roomId} />}
        </CommandDialog>
      )}
    </>
  )
}

/** Lists the parameters of an operation. */
export const OperationParameters = ({ operation: { parameters } }: { readonly operation: Pick<Operation, 'parameters'> }) => {
  const { fields } = useUiStrings()
  return (
    <span className="changes">
      {Object.entries(parameters).map(([name, value]) => (
        <span key={name} className="quiet small">
          {getFieldLabel(fields, name)}: <FieldValue field={name} value={value} />
        </span>
      ))}
    </span>
  )
}
