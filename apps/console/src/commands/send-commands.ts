import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import {
  fetchFromService,
  ForeignResponseError,
  isStoreUnavailable,
  ledger,
  withBasePath,
  toProblem,
  type Problem,
  type Schemas,
} from '../api/client.js'
import { createRoomQueryPredicate } from '../api/live-events.js'
import type { RoomCommand } from './command.js'
import { compareRoom, fetchRoomState, type RoomConflict, type RoomState } from './conflicts.js'

type Operation = Schemas['Operation']

interface Submission {
  readonly commands: readonly RoomCommand[]
  /** The room of each command, as the user last saw it. A command that creates a new room has none. */
  readonly seenRooms: readonly RoomState[]
  readonly onBehalfOf?: string | undefined
}

/** A command of a batch for which the console has no operation. */
export interface CommandFailure {
  readonly seenRoom: RoomState
  readonly error: unknown
  /** True if the service may have received the command, in this attempt or an earlier one. */
  readonly isOutcomeUnknown: boolean
}

/** Each command of a submission is in one of the lists. */
export interface SubmissionResult {
  readonly operations: readonly Operation[]
  readonly conflicts: readonly RoomConflict[]
  readonly failures: readonly CommandFailure[]
}

/** What a dialog remembers about a command until that command has a result. */
interface Attempt {
  readonly idempotencyKey: string
  isOutcomeUnknown: boolean
}

type RequestHeaders = Readonly<Record<string, string>>

/**
 * Sends one command.
 *
 * @throws A `Problem`, or a `TypeError` if the service is unreachable. After a `TypeError`, the request is safe to retry.
 */
const sendCommand = async ({ method, path, body }: RoomCommand, commonHeaders: RequestHeaders): Promise<Operation> => {
  const headers = { ...commonHeaders, ...(body && { 'Content-Type': 'application/json' }) }
  const response = await fetchFromService(withBasePath(path), { method, headers, ...(body && { body: JSON.stringify(body) }) })
  const result: unknown = await response.json()
  if (!response.ok) {
    throw result as Problem
  }
  if (!('operationId' in Object(result))) {
    throw new ForeignResponseError()
  }
  return result as Operation
}

/** Any event changes a room's `ETag`, so an unrelated one that arrives between the read and the command needs another attempt. */
const maxAttempts = 5

/** Sends a command, unless its room has changed in a way that matters since the user saw it. */
const sendUnlessChanged = async (
  command: RoomCommand,
  seenRoom: RoomState,
  send: (headers?: RequestHeaders) => Promise<Operation>,
): Promise<Operation | RoomConflict> => {
  for (let attempt = 1; ; attempt += 1) {
    const { room, etag } = await fetchRoomState(seenRoom.roomId, { retryOf: seenRoom.retryOf })
    const comparison = await compareRoom(command, seenRoom, room)
    const isConflict = comparison.changes.length + comparison.pending.length > 0
    // A create takes no `If-Match`.
    if (command.method === 'POST') {
      return isConflict ? comparison : send()
    }
    // The conflict may be this very command, whose response was lost. With a tag that matches nothing, its key still returns the operation.
    const ifMatch = isConflict ? '"changed"' : etag
    try {
      return await send(ifMatch ? { 'If-Match': ifMatch } : {})
    } catch (error) {
      const isOutdated = toProblem(error).status === 412
      if (isOutdated && isConflict) {
        return comparison
      }
      if (!isOutdated || attempt === maxAttempts) {
        throw error
      }
    }
  }
}

/** True if the same key would only repeat the error. After a 429, it sends the command again. */
const isKeyUsedUp = ({ type, status, operationId }: Problem): boolean =>
  (operationId !== undefined && status !== 429) || type === '/problems/retry-outdated' || type === '/problems/operation-removed'

const leavesOutcomeUnknown = (error: unknown): boolean => [0, 500].includes(toProblem(error).status) || isStoreUnavailable(error)

/** Creates a random key without `randomUUID`, which is unavailable on pages served over plain HTTP. */
const createIdempotencyKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-')

const startedOperationsKey = ['started operations']

/**
 * Sends commands. Resubmitting a command after a network failure reuses its idempotency key, so it runs only once.
 * @param isBatch If true, no error fails the submission. A rejected command is then among the operations.
 */
export const useSendCommands = (isBatch: boolean, onSent: (result: SubmissionResult) => void) => {
  const queryClient = useQueryClient()
  const [attempts] = useState(() => new Map<string, Attempt>())
  const send = async (
    command: RoomCommand,
    seenRoom: RoomState | undefined,
    onBehalfOf: string | undefined,
  ): Promise<Operation | RoomConflict | CommandFailure> => {
    const id = JSON.stringify([command, onBehalfOf])
    const attempt = attempts.get(id) ?? { idempotencyKey: createIdempotencyKey(), isOutcomeUnknown: false }
    attempts.set(id, attempt)
    const headers = { 'Idempotency-Key': attempt.idempotencyKey, ...(onBehalfOf && { 'On-Behalf-Of': encodeURIComponent(onBehalfOf) }) }
    // Only the command's own request can leave its outcome unknown. If the read before it fails, nothing has been sent.
    const sendAttempt = (conditions?: RequestHeaders): Promise<Operation> =>
      sendCommand(command, { ...headers, ...conditions }).catch((error: unknown) => {
        attempt.isOutcomeUnknown ||= leavesOutcomeUnknown(error)
        throw error
      })
    try {
      return await (seenRoom ? sendUnlessChanged(command, seenRoom, sendAttempt) : sendAttempt())
    } catch (error) {
      const problem = toProblem(error)
      const { operationId } = problem
      if (isKeyUsedUp(problem)) {
        attempts.delete(id)
      }
      if (!isBatch) {
        throw error
      }
      const operation = operationId === undefined ? undefined : await ledger.getOperation({ operationId }).catch(() => undefined)
      return operation ?? { seenRoom: seenRoom!, error, isOutcomeUnknown: attempt.isOutcomeUnknown }
    }
  }
  return useMutation<SubmissionResult, Problem | TypeError, Submission>({
    mutationFn: async ({ commands, seenRooms, onBehalfOf }) => {
      const results = await Promise.all(commands.map((command, index) => send(command, seenRooms[index], onBehalfOf)))
      return {
        operations: results.filter((result) => 'operationId' in result),
        conflicts: results.filter((result) => 'changes' in result),
        failures: results.filter((result) => 'isOutcomeUnknown' in result),
      }
    },
    onSuccess: (result) => {
      for (const { room } of result.conflicts) {
        void queryClient.invalidateQueries({ predicate: createRoomQueryPredicate(room.roomId, { includesOperations: false }) })
      }
      queryClient.setQueryData<readonly Operation[]>(startedOperationsKey, (previous = []) => [...previous, ...result.operations])
      onSent(result)
    },
  })
}

/** Returns the room's operations that were started in this tab. They are remembered so that they stay visible after they finish. */
export const useStartedOperations = (roomId: string): readonly Operation[] => {
  const { data = [] } = useQuery({
    queryKey: startedOperationsKey,
    queryFn: (): readonly Operation[] => [],
    staleTime: Infinity,
    gcTime: Infinity,
  })
  return data.filter((operation) => operation.roomId === roomId)
}
