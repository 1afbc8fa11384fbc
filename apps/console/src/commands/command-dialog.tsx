import { useState, type ReactNode } from 'react'
import { toProblem, type Schemas } from '../api/client.js'
import { useSession } from '../api/session.js'
import { Dialog, Field, DialogForm, createFieldReader, SubmitButton, type FieldReader } from '../components/form.js'
import { Button, CodeBlock, CopyButton, ErrorNotice, Notice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'
import { formatAsCurl, useSendCommands, type RoomCommand } from './command.js'

interface CommandDialogProps {
  /** The name of the action, used for both the dialog title and the submit button. */
  readonly title: string
  /** The room's current state. If the room changes while the dialog is open, the command is sent only if the user insists. */
  readonly room?: Schemas['Room'] | undefined
  /** Builds the commands from the form. Returns undefined if the form has no changes. */
  readonly command: (read: FieldReader, form: FormData) => RoomCommand | readonly RoomCommand[] | undefined
  readonly isDangerous?: boolean
  readonly reason?: string | null
  readonly children?: ReactNode
  readonly onClose: () => void
  readonly onSent?: (operations: readonly Schemas['Operation'][]) => void
}

/** The dialog shared by all commands. It adds the reason and On-Behalf-Of fields, the equivalent curl command, and error handling. */
export const CommandDialog = ({ title, room, command, isDangerous, reason, children, onClose, onSent }: CommandDialogProps) => {
  const { commands: texts, fields, cancel } = useUiStrings()
  const user = useSession()?.user
  const [seenRoom, setSeenRoom] = useState(room)
  const [isUnchanged, setUnchanged] = useState(false)
  const [curl, setCurl] = useState('')
  const { mutate, error, isPending } = useSendCommands((operations) => {
    onClose()
    onSent?.(operations)
  })
  const isConflict = toProblem(error).status === 412
  const describeConflict = (): string => {
    if (room?.status === 'destroyed') {
      return texts.conflictDestroyed
    }
    const isOnlyPending = room?.revision === seenRoom?.revision && room?.pendingOperations.length
    return isOnlyPending ? texts.conflictPending : texts.conflictDetail(room?.owner ?? '–', room?.info.roomName ?? '–')
  }
  /** Builds the commands from the form, and shows a notice if there are none. */
  const buildCommands = (data: FormData): readonly RoomCommand[] => {
    const read = createFieldReader(data)
    const commands = [command(read, data) ?? []].flat().map((built) => withReason(built, read('reason')))
    setUnchanged(commands.length === 0)
    return commands
  }
  const send = (read: FieldReader, form: HTMLFormElement) => {
    const commands = buildCommands(new FormData(form))
    // The conflict notice describes the current room, so submitting again accepts that state.
    const acceptedRoom = isConflict ? room : seenRoom
    if (commands.length > 0) {
      setSeenRoom(acceptedRoom)
      mutate({ commands, seenRoom: acceptedRoom, onBehalfOf: read('onBehalfOf') })
    }
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <DialogForm error={error} onSubmit={send} onChange={() => setCurl('')}>
        {children}
        <Field label={fields.reason} name="reason" maxLength={500} defaultValue={reason ?? ''} />
        {user?.mayActFor && <Field label={fields.onBehalfOf} name="onBehalfOf" placeholder={texts.onBehalfOfPlaceholder} />}
        {isUnchanged && <Notice title={texts.unchanged} role="alert" />}
        {isConflict ? (
          <Notice title={texts.conflict} role="alert">
            {describeConflict()}
          </Notice>
        ) : (
          <ErrorNotice error={error} />
        )}
        <div className="row">
          {!isConflict && <SubmitButton label={title} isDangerous={isDangerous} disabled={isPending} />}
          {/* The second click of a double click on the submit button must not overrule the conflict. */}
          {isConflict && room?.status !== 'destroyed' && (
            <Button
              kind="main"
              label={texts.overruleConflict}
              onClick={({ currentTarget, detail }) => detail > 1 || currentTarget.form!.requestSubmit()}
            />
          )}
          <Button key={String(isConflict)} autoFocus={isConflict} label={cancel} onClick={onClose} />
          <Button
            className="plain desktop-only"
            label={texts.showCurl}
            onClick={({ currentTarget }) => setCurl(buildCommands(new FormData(currentTarget.form!)).map(formatAsCurl).join('\n'))}
          />
        </div>
        {curl && (
          <>
            <CodeBlock>{curl}</CodeBlock>
            <CopyButton text={curl} />
          </>
        )}
      </DialogForm>
    </Dialog>
  )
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
