import { useRef, useState, type ReactNode } from 'react'
import type { Schemas } from '../api/client.js'
import { useSession } from '../api/session.js'
import { Dialog, Field, DialogForm, createFieldReader, SubmitButton, type FieldReader } from '../components/form.js'
import { Button, CodeBlock, CopyButton, ErrorNotice, Notice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { formatAsCurl, type RoomCommand } from './command.js'
import { ConflictNotice } from './conflict-notice.js'
import type { RoomState } from './conflicts.js'
import { FailureLine } from './failure-line.js'
import { useSendCommands, type SubmissionResult } from './send-commands.js'

/** A rejected operation that is sent again as a new one. */
export interface Retry extends Pick<Schemas['Operation'], 'parameters' | 'reason'> {
  /** The room as it was known when the operation was requested. */
  readonly seenRoom: RoomState
  readonly onBehalfOf: string | undefined
  readonly onSent?: ((operation: Schemas['Operation']) => void) | undefined
}

interface CommandDialogProps {
  /** The name of the action, used for both the dialog title and the submit button. */
  readonly title: string
  /** The current room of each command. After a change that matters to a command, that command is sent only if the user insists. */
  readonly rooms?: readonly RoomState[]
  /** Builds the commands from the form, one for each of `unsentRooms`. Returns undefined if the form has no changes. */
  readonly command: (
    read: FieldReader,
    form: FormData,
    unsentRooms: readonly RoomState[],
  ) => RoomCommand | readonly RoomCommand[] | undefined
  readonly isDangerous?: boolean
  readonly retry?: Retry | undefined
  readonly children?: ReactNode
  readonly onClose: () => void
  readonly onSent?: (result: SubmissionResult) => void
}

/** The dialog shared by all commands. It adds the current owner, the common fields, the equivalent curl command, and error handling. */
export const CommandDialog = ({ title, rooms = [], command, isDangerous, retry, children, onClose, onSent }: CommandDialogProps) => {
  const { commands: texts, fields, cancel } = useUiStrings()
  const user = useSession()?.user
  const [seenRooms, setSeenRooms] = useState(retry ? [retry.seenRoom] : rooms)
  const [isUnchanged, setUnchanged] = useState(false)
  const [curl, setCurl] = useState('')
  const isOverruling = useRef(false)
  const isBatch = rooms.length > 1
  const {
    mutate,
    data: result,
    error,
  } = useSendCommands(isBatch, (sent) => {
    const unsentIds = new Set([...sent.conflicts, ...sent.failures].map(({ seenRoom }) => seenRoom.roomId))
    setSeenRooms((previous) => previous.filter(({ roomId }) => unsentIds.has(roomId)))
    if (unsentIds.size === 0) {
      onClose()
    }
    onSent?.(sent)
    if (sent.operations[0]) {
      retry?.onSent?.(sent.operations[0])
    }
  })
  const { conflicts = [], failures = [] } = result ?? {}
  const isConflict = conflicts.length > 0
  /** Builds the commands from the form, and shows a notice if there are none. */
  const buildCommands = (data: FormData): readonly RoomCommand[] => {
    const read = createFieldReader(data)
    const commands = [command(read, data, seenRooms) ?? []].flat().map((built) => withReason(built, read('reason')))
    setUnchanged(commands.length === 0)
    return commands
  }
  const send = (read: FieldReader, form: HTMLFormElement) => {
    const commands = buildCommands(new FormData(form))
    if (commands.length > 0) {
      // Only "Continue anyway" accepts what the notice says. Without it, the same conflicts hold their commands back again.
      const acceptedRooms = new Map(isOverruling.current ? conflicts.map(({ seenRoom }) => [seenRoom.roomId, seenRoom]) : [])
      const submittedRooms = seenRooms.map((room) => acceptedRooms.get(room.roomId) ?? room)
      setSeenRooms(submittedRooms)
      mutate({ commands, seenRooms: submittedRooms, onBehalfOf: read('onBehalfOf') })
    }
  }
  const overrule = (form: HTMLFormElement): void => {
    isOverruling.current = true
    form.requestSubmit()
    isOverruling.current = false
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <DialogForm error={error ?? failures[0]?.error ?? result} onSubmit={send} onChange={() => setCurl('')}>
        {rooms.length === 1 && <CurrentOwner room={conflicts[0]?.room ?? rooms[0]!} />}
        {children}
        <Field label={fields.reason} name="reason" maxCharacters={500} defaultValue={retry?.reason ?? ''} />
        {user?.mayActFor ? (
          <Field label={fields.onBehalfOf} name="onBehalfOf" placeholder={texts.onBehalfOfPlaceholder} defaultValue={retry?.onBehalfOf} />
        ) : (
          retry?.onBehalfOf && <p className="unsure">{texts.cannotActFor(retry.onBehalfOf)}</p>
        )}
        {isUnchanged && (
          <div ref={reveal}>
            <Notice title={texts.unchanged} role="alert" />
          </div>
        )}
        {isConflict && <ConflictNotice title={retry ? texts.retryConflict : texts.conflict} conflicts={conflicts} isBatch={isBatch} />}
        {failures.length > 0 && (
          <Notice
            role="alert"
            title={texts.batchFailed}
            footer={failures.map((failure) => (
              <FailureLine key={failure.seenRoom.roomId} failure={failure} />
            ))}
          >
            {texts.batchFailedDetail}
          </Notice>
        )}
        <ErrorNotice error={error} />
        <div className="row dialog-buttons">
          {!isConflict && <SubmitButton label={title} isDangerous={isDangerous} />}
          {isConflict && failures.length > 0 && <SubmitButton autoFocus={false} label={texts.resendFailed(failures.length)} />}
          {conflicts.some(({ changes }) => !changes.includes('destroyed')) && (
            <Button kind="main" label={texts.overruleConflict} onClick={({ currentTarget }) => overrule(currentTarget.form!)} />
          )}
          <Button key={String(isConflict)} autoFocus={isConflict} label={cancel} onClick={onClose} />
          <Button
            className="plain desktop-only"
            label={texts.showCurl}
            onClick={({ currentTarget }) => setCurl(buildCommands(new FormData(currentTarget.form!)).map(formatAsCurl).join('\n'))}
          />
        </div>
        {curl && (
          <div ref={reveal} className="stack">
            <CodeBlock>{curl}</CodeBlock>
            <CopyButton text={curl} />
          </div>
        )}
      </DialogForm>
    </Dialog>
  )
}

/** The buttons are always in view, but the output of a click can lie below the visible part of a long form. */
const reveal = (element: HTMLElement | null): void => void element?.scrollIntoView({ block: 'nearest' })

const CurrentOwner = ({ room: { roomId, info, owner, status } }: { readonly room: RoomState }) => {
  const texts = useUiStrings().commands
  const name = info.roomName || roomId
  const ownerText = owner === null ? texts.unknownOwner(name) : texts.currentOwner(name, owner)
  return <p className="quiet">{status === 'destroyed' ? texts.roomDestroyed(name) : ownerText}</p>
}

const withReason = (command: RoomCommand, reason: string): RoomCommand => {
  if (!reason) {
    return command
  }
  if (command.method === 'DELETE') {
    return { ...command, path: `${command.path}?reason=${encodeURIComponent(reason)}` }
  }
  return { ...command, body: { ...command.body, reason } }
}
