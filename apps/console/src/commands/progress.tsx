import { useQueryClient } from '@tanstack/react-query'
import { useEffect, type ReactNode } from 'react'
import { roomExistsErrorCode } from '#room'
import { api, toProblem, type Schemas } from '../api/client.js'
import { createRoomQueryPredicate } from '../api/live-events.js'
import { Badge, RoomLink, type StatusTone } from '../components/inline.js'
import { useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { DoubtLine } from './doubt-line.js'
import { RetryButton, useRetryDialog, type RetryRequest } from './retry.js'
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

interface ProgressLineProps extends Pick<RetryRequest, 'operation' | 'onRetried'> {
  readonly withRoom?: boolean
}

/** Shows the status of one operation, and refetches its room when it has ended. */
export const ProgressLine = ({ operation, withRoom, onRetried }: ProgressLineProps) => {
  const { operations: texts, fields } = useUiStrings()
  const { roomId, kind, status, confirmation, cause, vendor, doubtful } = operation
  const queryClient = useQueryClient()
  const { retryDialog, openRetry } = useRetryDialog()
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
  const statusDetail = confirmation?.source === 'reconciliation' ? checkDetail : texts.statusDetails[status]
  const detail = status === 'confirmed' && vendor?.errorCode === roomExistsErrorCode ? texts.roomExisted : statusDetail
  return (
    <p className="progress">
      {withRoom && <RoomLink roomId={roomId} />} {texts.kinds[kind]} <Badge tone={toneByStatus[status]}>{texts.statuses[status]}</Badge>{' '}
      <span className="quiet">{(isRejected && texts.causes[cause ?? '']) || detail}</span>{' '}
      {isRejected && vendor?.errorCode ? <VendorError vendor={vendor} /> : null}{' '}
      <RetryButton operation={operation} onOpen={(request) => openRetry({ ...request, onRetried })} />
      {retryDialog}
      <DoubtLine doubtful={doubtful} isDestroy={kind === 'destroy-room'} isRejected={isRejected} />
    </p>
  )
}
