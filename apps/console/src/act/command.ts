import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query'
import { useRef } from 'react'
import { addressOf, wholeAddressOf, client, problemOf, type Problem, type Schemas } from '../api/client.js'

type Operation = Schemas['Operation']

/** A call that asks for a change: what is sent, and what `curl` would need to send the same. */
export interface Command {
  readonly method: 'POST' | 'PATCH' | 'PUT' | 'DELETE'
  readonly path: string
  readonly body?: object
}

/** The address of a room in the API. A browser would leave out `.` and `..`, also percent-encoded. */
export const pathOf = (roomId: string): string => `/v1/rooms/${encodeURIComponent(roomId)}`

export const changeOwner = (roomId: string, newOwner: string): Command => ({
  method: 'PUT',
  path: `${pathOf(roomId)}/owner`,
  body: { newOwner } satisfies Schemas['ChangeOwnerBody'],
})

const quoted = (text: string) => `'${text.replaceAll("'", String.raw`'\''`)}'`

/** The call for a terminal; the key stands in a variable there. */
export const curlOf = ({ method, path, body }: Command): string =>
  [
    `curl -X ${method} ${quoted(wholeAddressOf(path))}`,
    '-H "Authorization: Bearer $API_KEY"',
    ...(body ? [`-H 'Content-Type: application/json'`, `-d ${quoted(JSON.stringify(body))}`] : []),
  ].join(' \\\n  ')

interface Attempt {
  readonly commands: readonly Command[]
  /** The revision of the room that the viewer saw. */
  readonly revision?: number | undefined
  readonly onBehalfOf?: string | undefined
}

/**
 * @param key names the attempt: sent again, it is the same operation
 * @throws Problem, or TypeError when the service cannot be reached: the same call may then be sent again
 */
const send = async ({ method, path, body }: Command, { revision, onBehalfOf }: Attempt, key: string): Promise<Operation> => {
  const headers = {
    'Idempotency-Key': key,
    ...(revision !== undefined && { 'If-Match': `"${revision}"` }),
    ...(onBehalfOf && { 'On-Behalf-Of': encodeURIComponent(onBehalfOf) }),
    ...(body && { 'Content-Type': 'application/json' }),
  }
  const response = await fetch(addressOf(path), { method, headers, ...(body && { body: JSON.stringify(body) }) })
  const answer: unknown = await response.json()
  if (!response.ok) {
    throw answer as Problem
  }
  return answer as Operation
}

/** What the vendor refused is an operation too: among several, it is one that has ended. */
const refusedOperation = async (error: unknown): Promise<Operation> => {
  const { operationId } = problemOf(error)
  const { data } = operationId ? await client.GET('/v1/operations/{operationId}', { params: { path: { operationId } } }) : {}
  if (!data) {
    throw error
  }
  return data
}

/** A new name for an attempt. `randomUUID` is missing where the page comes by plain HTTP. */
const newKey = (): string => crypto.getRandomValues(new Uint32Array(4)).join('-')

const started = ['started operations']

/** Sends commands. Sent again unchanged, after a failure on the way, they are the same operations, and each happens once. */
export const useCommand = (onSent: (operations: readonly Operation[]) => void) => {
  const queryClient = useQueryClient()
  const last = useRef({ text: '', key: '' })
  return useMutation<readonly Operation[], Problem | TypeError, Attempt>({
    mutationFn: (attempt) => {
      const text = JSON.stringify([attempt.commands, attempt.onBehalfOf])
      if (last.current.text !== text) {
        last.current = { text, key: newKey() }
      }
      const sent = attempt.commands.map((command, index) => send(command, attempt, `${last.current.key}-${index}`))
      return Promise.all(sent.length > 1 ? sent.map((one) => one.catch(refusedOperation)) : sent)
    },
    onSuccess: (operations) => {
      queryClient.setQueryData<readonly Operation[]>(started, (before = []) => [...before, ...operations])
      onSent(operations)
    },
  })
}

/** The operations of a room that this page has asked for, so that their progress is shown to the end. */
export const useStarted = (roomId: string): readonly Operation[] => {
  const { data = [] } = useQuery({ queryKey: started, queryFn: (): readonly Operation[] => [], staleTime: Infinity, gcTime: Infinity })
  return data.filter((operation) => operation.roomId === roomId)
}
