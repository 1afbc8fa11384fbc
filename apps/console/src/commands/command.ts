import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useRef } from 'react'
import {
  fetchFromService,
  ForeignResponseError,
  withBasePath,
  serviceUrl,
  apiClient,
  toProblem,
  type Problem,
  type Schemas,
} from '../api/client.js'
import { createRoomQueryPredicate } from '../api/live-events.js'
import { fetchRoomState, hasUnseenOperations, listRelevantChanges, type RoomConflict, type RoomState } from './conflicts.js'

type Operation = Schemas['Operation']

/** An API request that changes a room. The console can send it or display it as a curl command. */
export interface RoomCommand {
  readonly method: 'POST' | 'PATCH' | 'PUT' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** Returns the API path of a room. The IDs `.` and `..` do not work, because browsers resolve them even when percent-encoded. */
export const roomPath = (roomId: string): string => `/v1/rooms/${encodeURIComponent(roomId)}`

export const buildChangeOwnerCommand = (roomId: string, newOwner: string): RoomCommand => ({
  method: 'PUT',
  path: `${roomPath(roomId)}/owner`,
  body: { newOwner } satisfies Schemas['ChangeOwnerBody'],
})

const shellQuote = (text: string) => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** Formats a command as a curl command line, which reads the API key from an environment variable. */
export const formatAsCurl = ({ method, path, body }: RoomCommand): string =>
  [
    `curl -X ${method} ${shellQuote(serviceUrl(path))}`,
    '-H "Authorization: Bearer $API_KEY"',
    ...(body ? [`-H 'Content-Type: application/json'`, `-d ${shellQuote(JSON.stringify(body))}`] : []),
  ].join(' \\\n  ')

interface Submission {
  readonly commands: readonly RoomCommand[]
  /** The room of each command, as the user last saw it. A command that creates a room has none. */
  readonly seenRooms: readonly RoomState[]
  readonly onBehalfOf?: string | undefined
}

interface SubmissionResult {
  readonly operations: readonly Operation[]
  readonly conflicts: readonly RoomConflict[]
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
const sendUnlessChanged = async (command: RoomCommand, seenRoom: RoomState, headers: RequestHeaders): Promise<Operation | RoomConflict> => {
  const withOwnerSince = seenRoom.ownerSince !== undefined
  let { room, etag } = await fetchRoomState(seenRoom.roomId, { withOwnerSince })
  for (let attempt = 1; ; attempt += 1) {
    // The suffix states that the user has seen the open operations. Without it, the service rejects a conflict with another person's.
    const seenEtag = hasUnseenOperations(seenRoom, room) ? etag?.replace(/\.p[\da-f]+/, '') : etag
    // The change may be this very command, whose response was lost. With a tag that matches nothing, its key still returns the operation.
    const ifMatch = listRelevantChanges(seenRoom, room, command.body).length > 0 ? '"changed"' : seenEtag
    try {
      return await sendCommand(command, ifMatch ? { ...headers, 'If-Match': ifMatch } : headers)
    } catch (error) {
      if (toProblem(error).status !== 412 || attempt === maxAttempts) {
        throw error
      }
    }
    const current = await fetchRoomState(seenRoom.roomId, { withOwnerSince })
    const changes = listRelevantChanges(seenRoom, current.room, command.body)
    if (changes.length > 0 || current.etag === etag) {
      return { room: current.room, changes }
    }
    room = current.room
    etag = current.etag
  }
}

/**
 * Fetches the rejected operation that an error response refers to, or rethrows the error if it refers to none. This lets a batch continue
 * when the vendor rejects one of its commands.
 */
const fetchRejectedOperation = async (error: unknown): Promise<Operation> => {
  const { operationId } = toProblem(error)
  const { data } = operationId ? await apiClient.GET('/v1/operations/{operationId}', { params: { path: { operationId } } }) : {}
  if (!data) {
    throw error
  }
  return data
}

/** True if the same key would only repeat the error. After a 429, it sends the command again. */
const isKeyUsedUp = ({ type, status, operationId }: Problem): boolean =>
  (operationId !== undefined && status !== 429) || type === '/problems/retry-outdated' || type === '/problems/operation-removed'

/** Creates a random key without `randomUUID`, which is unavailable on pages served over plain HTTP. */
const createIdempotencyKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-')

const startedOperationsKey = ['started operations']

/** Sends commands. Resubmitting the same commands after a network failure reuses their idempotency keys, so each runs only once. */
export const useSendCommands = (onSent: (result: SubmissionResult) => void) => {
  const queryClient = useQueryClient()
  const lastSubmission = useRef({ text: '', key: '' })
  return useMutation<SubmissionResult, Problem | TypeError, Submission>({
    mutationFn: async ({ commands, seenRooms, onBehalfOf }) => {
      const text = JSON.stringify([commands, onBehalfOf])
      if (lastSubmission.current.text !== text) {
        lastSubmission.current = { text, key: createIdempotencyKey() }
      }
      const requests = commands.map((command, index): Promise<Operation | RoomConflict> => {
        const headers = {
          'Idempotency-Key': `${lastSubmission.current.key}-${index}`,
          ...(onBehalfOf && { 'On-Behalf-Of': encodeURIComponent(onBehalfOf) }),
        }
        const seenRoom = seenRooms[index]
        return seenRoom ? sendUnlessChanged(command, seenRoom, headers) : sendCommand(command, headers)
      })
      try {
        const results = await Promise.all(requests.length > 1 ? requests.map((request) => request.catch(fetchRejectedOperation)) : requests)
        return {
          operations: results.filter((result) => 'operationId' in result),
          conflicts: results.filter((result) => 'changes' in result),
        }
      } catch (error) {
        if (requests.length === 1 && isKeyUsedUp(toProblem(error))) {
          lastSubmission.current.text = ''
        }
        throw error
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
