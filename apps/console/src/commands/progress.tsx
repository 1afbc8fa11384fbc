import { useMutation, useQueryClient } from '@tanstack/react-query'
import { useEffect, type ReactNode } from 'react'
import { api, toProblem, type Schemas } from '../api/client.js'
import { createRoomQueryPredicate } from '../api/live-events.js'
import { useHasScope } from '../api/session.js'
import { Dialog } from '../components/form.js'
import { Button, ErrorNotice } from '../components/page.js'
import { Badge, FieldValue, RoomLink, type StatusTone } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { CommandDialog, type Retry } from './command-dialog.js'
import { fetchRoomState, type RoomState } from './conflicts.js'
import { roomDialogs } from './dialogs.js'
import { DoubtLine } from './doubt-line.js'
import { useStartedOperations } from './send-commands.js'
import { VendorError } from './vendor-error.js'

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
        <OperationProgress key={operationId} operationId={operationId} />
      ))}
      {children}
    </div>
  )
}

/** The `status` filter that selects the operations for which `isOpen` is true. */
export const openStatuses = 'requested,accepted,unresolved'

export const isOpen = (status: Operation['status'] | undefined): boolean => status !== 'confirmed' && status !== 'rejected'

export const pollIntervalMs = 1_000

/** Reads an operation, and polls until it is confirmed or rejected. */
export const useOperation = (operationId: string, enabled = true) =>
  api.useQuery(
    'get',
    '/v1/operations/{operationId}',
    { params: { path: { operationId } } },
    {
      enabled,
      // The event feed reports changes sooner, but users without the `events:read` scope depend on this polling.
      refetchInterval: ({ state }) => isOpen(state.data?.status) && toProblem(state.error).status !== 404 && pollIntervalMs,
      refetchOnWindowFocus: ({ state }) => isOpen(state.data?.status),
      refetchOnReconnect: ({ state }) => isOpen(state.data?.status),
    },
  )

const OperationProgress = ({ operationId }: Pick<Operation, 'operationId'>) => {
  const operation = useOperation(operationId).data
  return operation && <ProgressLine operation={operation} />
}

interface RetryButtonProps {
  readonly operation: Operation
  /** Receives the new operation. */
  readonly onRetried?: Retry['onSent']
}

/** Shows the status of one operation, and refetches its room when it has ended. */
export const ProgressLine = ({ operation, withRoom, onRetried }: RetryButtonProps & { readonly withRoom?: boolean }) => {
  const { operations: texts, fields } = useUiStrings()
  const { roomId, kind, status, confirmation, cause, vendor, doubtful } = operation
  const queryClient = useQueryClient()
  const hasEnded = !isOpen(status)
  useEffect(() => {
    if (hasEnded) {
      void queryClient.invalidateQueries({ predicate: createRoomQueryPredicate(roomId, { includesOperations: false }) })
    }
  }, [hasEnded, queryClient, roomId])
  const isRejected = status === 'rejected'
  const checkDetail = confirmation?.unverified
    ? texts.unverified(confirmation.unverified.map((field) => getFieldLabel(fields, field)))
    : texts.confirmedByCheck
  const detail = confirmation?.source === 'reconciliation' ? checkDetail : texts.statusDetails[status]
  return (
    <p className="progress">
      {withRoom && <RoomLink roomId={roomId} />} {texts.kinds[kind]} <Badge tone={toneByStatus[status]}>{texts.statuses[status]}</Badge>{' '}
      <span className="quiet">{(isRejected && texts.causes[cause ?? '']) || detail}</span>{' '}
      {isRejected && vendor?.errorCode ? <VendorError vendor={vendor} /> : null} <RetryButton operation={operation} onRetried={onRetried} />
      <DoubtLine doubtful={doubtful} isDestroy={kind === 'destroy-room'} isRejected={isRejected} />
    </p>
  )
}

/** A button that retries a rejected operation as a new operation, in the command's own dialog. */
export const RetryButton = ({ operation, onRetried }: RetryButtonProps) => {
  const { states, operations } = useUiStrings()
  const canCommand = useHasScope()('rooms:command')
  const { kind, roomId, status, requestedAt } = operation
  // This is not a query, because each click needs the current room instead of a cached one.
  const {
    mutate,
    data: rooms,
    error,
    reset,
  } = useMutation({
    mutationFn: async () => {
      const [current, seen] = await Promise.all([
        fetchRoomState(roomId),
        fetchRoomState(roomId, { knownAt: requestedAt, retryOf: operation.operationId }),
      ])
      return { room: current.room, seenRoom: seen.room }
    },
  })
  // An erasure has removed part of such a command.
  const isErased = Object.values(operation.parameters).some((value) => value === null || /^erased:\d+$/.test(String(value)))
  if (!canCommand || status !== 'rejected' || isErased) {
    return null
  }
  return (
    <>
      <Button label={states.retry} onClick={() => mutate()} />
      {rooms && <RetryDialog operation={operation} {...rooms} onRetried={onRetried} onClose={reset} />}
      {error && (
        <Dialog title={operations.kinds[kind]} onClose={reset}>
          <ErrorNotice error={error} onRetry={mutate} />
        </Dialog>
      )}
    </>
  )
}

interface RetryDialogProps extends RetryButtonProps {
  readonly room: RoomState
  readonly seenRoom: RoomState
  readonly onClose: () => void
}

const RetryDialog = ({ operation, room, seenRoom, onRetried, onClose }: RetryDialogProps) => {
  const { kinds } = useUiStrings().operations
  const { kind, roomId, parameters, reason } = operation
  const retry = { parameters, reason, seenRoom, onSent: onRetried }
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
