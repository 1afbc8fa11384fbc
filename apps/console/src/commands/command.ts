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
  /** The room as the user last saw it. */
  readonly seenRoom?: Schemas['Room'] | undefined
  readonly onBehalfOf?: string | undefined
}

/** Returns the `ETag` of the room that the user saw, or a tag that matches nothing if the room has changed since. */
const fetchEtag = async ({ roomId, revision, vendorHeardAt, pendingOperations }: Schemas['Room']): Promise<string> => {
  const response = await fetchFromService(withBasePath(roomPath(roomId)), {})
  const room = (await response.json()) as Schemas['Room']
  if (!response.ok) {
    throw room as unknown as Problem
  }
  if (room.revision !== revision || room.vendorHeardAt !== vendorHeardAt) {
    return '"changed"'
  }
  // A proxy may remove the header. In the room's first generation, the revision serves as well.
  const etag = response.headers.get('ETag') ?? `"${revision}"`
  // The suffix states that the user has seen the open operations. Without it, the service rejects a conflict with another person's.
  const seenIds = new Set(pendingOperations.map(({ operationId }) => operationId))
  return room.pendingOperations.every(({ operationId }) => seenIds.has(operationId)) ? etag : etag.replace(/\.p[\da-f]+/, '')
}

/**
 * Sends one command.
 *
 * @param idempotencyKey Requests with the same key resolve to the same operation.
 * @throws A `Problem`, or a `TypeError` if the service is unreachable. After a `TypeError`, the request is safe to retry.
 */
const sendCommand = async (
  { method, path, body }: RoomCommand,
  { seenRoom, onBehalfOf }: Submission,
  idempotencyKey: string,
): Promise<Operation> => {
  const headers = {
    'Idempotency-Key': idempotencyKey,
    ...(seenRoom && { 'If-Match': await fetchEtag(seenRoom) }),
    ...(onBehalfOf && { 'On-Behalf-Of': encodeURIComponent(onBehalfOf) }),
    ...(body && { 'Content-Type': 'application/json' }),
  }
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
export const useSendCommands = (onSent: (operations: readonly Operation[]) => void) => {
  const queryClient = useQueryClient()
  const lastSubmission = useRef({ text: '', key: '' })
  return useMutation<readonly Operation[], Problem | TypeError, Submission>({
    mutationFn: async (submission) => {
      const text = JSON.stringify([submission.commands, submission.onBehalfOf])
      if (lastSubmission.current.text !== text) {
        lastSubmission.current = { text, key: createIdempotencyKey() }
      }
      const requests = submission.commands.map((command, index) =>
        sendCommand(command, submission, `${lastSubmission.current.key}-${index}`),
      )
      try {
        return await Promise.all(requests.length > 1 ? requests.map((request) => request.catch(fetchRejectedOperation)) : requests)
      } catch (error) {
        const problem = toProblem(error)
        if (problem.status === 412 && submission.seenRoom) {
          // The dialog describes the conflict from the cached room, so that room must be current first.
          const queryKey = ['get', '/v1/rooms/{roomId}', { params: { path: { roomId: submission.seenRoom.roomId } } }]
          await queryClient.refetchQueries({ queryKey, exact: true }, { throwOnError: true })
        }
        if (requests.length === 1 && isKeyUsedUp(problem)) {
          lastSubmission.current.text = ''
        }
        throw error
      }
    },
    onSuccess: (operations) => {
      queryClient.setQueryData<readonly Operation[]>(startedOperationsKey, (previous = []) => [...previous, ...operations])
      onSent(operations)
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
