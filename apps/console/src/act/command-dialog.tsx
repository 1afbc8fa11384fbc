import { useRef, useState, type ReactNode } from 'react'
import { problemOf, type Schemas } from '../api/client.js'
import { useSession } from '../api/session.js'
import { Dialog, Field, Form, readerOf, Submit, type Read } from '../parts/form.js'
import { Button, Code, Copy, Failure, Notice } from '../parts/page.js'
import { useTexts } from '../preferences/preferences.js'
import { curlOf, useCommand, type Command } from './command.js'

interface CommandDialogProps {
  /** What is done: the button says it too. */
  readonly title: string
  /** The room as it is now; a change since the dialog was opened is a conflict, which the viewer decides. */
  readonly room?: Schemas['Room'] | undefined
  /** What the form asks for; undefined while it asks for nothing. */
  readonly command: (read: Read, form: FormData) => Command | readonly Command[] | undefined
  readonly isDangerous?: boolean
  readonly reason?: string | null
  readonly children?: ReactNode
  readonly onClose: () => void
  readonly onSent?: (operations: readonly Schemas['Operation'][]) => void
}

/** The form around every command: reason, for whom, the same call for a terminal, and what became of it. */
export const CommandDialog = ({ title, room, command, isDangerous, reason, children, onClose, onSent }: CommandDialogProps) => {
  const { act: texts, fields, cancel } = useTexts()
  const user = useSession().data?.user
  const form = useRef<HTMLFormElement>(null)
  const [revision, setRevision] = useState(room?.revision)
  const [isUnchanged, setUnchanged] = useState(false)
  const [curl, setCurl] = useState('')
  const { mutate, error, isPending, reset } = useCommand((operations) => {
    onClose()
    onSent?.(operations)
  })
  const isConflict = problemOf(error).status === 412
  const acceptRoom = () => {
    setRevision(room?.revision)
    reset()
  }
  /** Reads what the form asks for, and says so if that is nothing. */
  const commandsIn = (data: FormData): readonly Command[] => {
    const read = readerOf(data)
    const commands = [command(read, data) ?? []].flat().map((one) => withReason(one, read('reason')))
    setUnchanged(commands.length === 0)
    return commands
  }
  const send = (read: Read) => {
    const commands = commandsIn(new FormData(form.current!))
    if (commands.length > 0) {
      mutate({ commands, revision, onBehalfOf: read('onBehalfOf') })
    }
  }
  return (
    <Dialog title={title} onClose={onClose}>
      <Form ref={form} onSend={send} onChange={() => setCurl('')}>
        {children}
        <Field label={fields.reason} name="reason" maxLength={500} defaultValue={reason ?? ''} />
        {user?.mayActFor && <Field label={fields.onBehalfOf} name="onBehalfOf" />}
        {isUnchanged && <Notice title={texts.unchanged} role="alert" />}
        {isConflict ? (
          <Notice title={texts.conflict} role="alert">
            {texts.conflictDetail(room?.owner ?? '–', room?.info.roomName ?? '–')}
          </Notice>
        ) : (
          <Failure error={error} />
        )}
        <div className="row">
          {/* Two buttons by their keys: if one turned into the other, the click that it was pressed with would send the form. */}
          {isConflict ? (
            <Button key="seen" kind="main" autoFocus label={texts.seen} onClick={acceptRoom} />
          ) : (
            <Submit key="send" label={title} isDangerous={isDangerous} disabled={isPending} />
          )}
          <Button label={cancel} onClick={onClose} />
          <Button kind="plain" label={texts.curl} onClick={() => setCurl(commandsIn(new FormData(form.current!)).map(curlOf).join('\n'))} />
        </div>
        {curl && (
          <>
            <Code>{curl}</Code>
            <Copy text={curl} />
          </>
        )}
      </Form>
    </Dialog>
  )
}

const withReason = (command: Command, reason: string): Command => {
  if (!reason) {
    return command
  }
  if (command.method === 'DELETE') {
    return { ...command, path: `${command.path}?reason=${encodeURIComponent(reason)}` }
  }
  return { ...command, body: { ...command.body, reason } }
}
