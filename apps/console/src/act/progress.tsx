import { useQueryClient } from '@tanstack/react-query'
import { useEffect, useState, type ReactNode } from 'react'
import { api, problemOf, type Schemas } from '../api/client.js'
import { isAbout } from '../api/live.js'
import { useCan } from '../api/session.js'
import { Button, Lines } from '../parts/page.js'
import { Badge, fieldName, RoomLink, type Tone } from '../parts/small.js'
import { useTexts } from '../preferences/preferences.js'
import { changeOwner, pathOf, useStarted, type Command } from './command.js'
import { CommandDialog } from './command-dialog.js'
import { TypedId } from './dialogs.js'

type Operation = Schemas['Operation']

export const toneOf: Readonly<Record<Operation['status'], Tone>> = {
  requested: 'busy',
  accepted: 'busy',
  unresolved: 'warn',
  confirmed: 'good',
  rejected: 'bad',
}

interface ProgressProps {
  readonly roomId: string
  /** Open operations of the room, also those that others have asked for. */
  readonly pending: readonly { readonly operationId: string }[]
  readonly children?: ReactNode
}

/** How far the commands have got that change this room: until the vendor's callback says so, nothing has changed. */
export const Progress = ({ roomId, pending, children }: ProgressProps) => {
  const ids = new Set([...useStarted(roomId), ...pending].map(({ operationId }) => operationId))
  return (
    <div role="status" className="stack">
      {[...ids].map((operationId) => (
        <Step key={operationId} operationId={operationId} roomId={roomId} />
      ))}
      {children}
    </div>
  )
}

const isOpen = (status: Operation['status'] | undefined): boolean => status !== 'confirmed' && status !== 'rejected'

/** How far one operation has got. */
export const Step = ({ operationId, roomId, withRoom }: Pick<Operation, 'operationId' | 'roomId'> & { readonly withRoom?: boolean }) => {
  const texts = useTexts().operations
  const { data } = api.useQuery(
    'get',
    '/v1/operations/{operationId}',
    { params: { path: { operationId } } },
    // The feed tells sooner; without its scope this is all there is.
    { refetchInterval: ({ state }) => isOpen(state.data?.status) && problemOf(state.error).status !== 404 && 1_000 },
  )
  const queryClient = useQueryClient()
  const hasEnded = data !== undefined && !isOpen(data.status)
  useEffect(() => {
    if (hasEnded) {
      void queryClient.invalidateQueries({ predicate: isAbout(roomId) })
    }
  }, [hasEnded, queryClient, roomId])
  if (!data) {
    return null
  }
  return (
    <p>
      {withRoom && <RoomLink roomId={roomId} />} {texts.kinds[data.kind]}{' '}
      <Badge tone={toneOf[data.status]}>{texts.statuses[data.status]}</Badge>{' '}
      <span className="quiet">{(data.status === 'rejected' && texts.causes[data.cause ?? '']) || texts.statusDetails[data.status]}</span>{' '}
      <TryAgain operation={data} />
    </p>
  )
}

const commandOf = ({ kind, roomId, parameters }: Operation): Command => {
  const path = pathOf(roomId)
  if (kind === 'create-room') {
    return { method: 'POST', path: '/v1/rooms', body: { roomId, ...parameters } }
  }
  if (kind === 'update-room') {
    return { method: 'PATCH', path, body: parameters }
  }
  return kind === 'change-owner' ? changeOwner(roomId, String(parameters['newOwner'])) : { method: 'DELETE', path }
}

/** For an operation that failed: asks for the same once more, as a new operation, after showing what that is. */
export const TryAgain = ({ operation }: { readonly operation: Operation }) => {
  const { states, operations } = useTexts()
  const mayCommand = useCan()('rooms:command')
  const [isOpen, setOpen] = useState(false)
  const { kind, roomId, status, reason } = operation
  if (!mayCommand || status !== 'rejected') {
    return null
  }
  const isDangerous = kind === 'destroy-room'
  const dialog = { title: operations.kinds[kind], isDangerous, reason, onClose: () => setOpen(false), command: () => commandOf(operation) }
  return (
    <>
      <Button label={states.retry} onClick={() => setOpen(true)} />
      {isOpen && (
        <CommandDialog {...dialog}>
          <RoomLink roomId={roomId} />
          <Parameters operation={operation} />
          {isDangerous && <TypedId roomId={roomId} />}
        </CommandDialog>
      )}
    </>
  )
}

/** What an operation asks for. */
export const Parameters = ({ operation: { parameters } }: { readonly operation: Pick<Operation, 'parameters'> }) => {
  const { fields } = useTexts()
  return (
    <Lines className="line quiet" of={Object.entries(parameters).map(([name, value]) => `${fieldName(fields, name)}: ${String(value)}`)} />
  )
}
