import { useRef, useState, type ComponentProps, type ReactNode } from 'react'
import { parseApiTime } from '#formats'
import { usePreferences, useUiStrings } from '../preferences/preferences.js'
import { DialogForm, SubmitButton, type FieldReader } from './form.js'
import { Button, ErrorNotice, Notice } from './page.js'
import { PositionInput, toFeedPosition } from './position-field.js'

/** The events that wait for a webhook or a feed consumer. */
interface Backlog {
  readonly lag: number | null
  readonly oldestWaiting: string | null
}

/** Only the service can place a cursor, so any cursor may lie beyond the waiting events. */
const maySkipEvents = ({ lag, oldestWaiting }: Backlog, to: string): boolean => {
  const isResend = to === 'start' || (oldestWaiting !== null && Date.parse(parseApiTime(to) ?? '') <= Date.parse(oldestWaiting))
  return lag !== 0 && !isResend
}

interface SeekFormProps {
  readonly backlog: Backlog
  readonly error: ComponentProps<typeof DialogForm>['error']
  readonly onSeek: (to: string) => void
  /** True if the form is one of several in its dialog. */
  readonly isSecondary?: boolean
  /** Shown once the position is set. */
  readonly status?: ReactNode
}

/** Sets the position of a webhook or a feed consumer. It asks first if that may skip waiting events. */
export const SeekForm = ({ backlog, error, onSeek, isSecondary, status }: SeekFormProps) => {
  const { webhooks: texts, feed, cancel } = useUiStrings()
  const { zone } = usePreferences()
  const [positionToConfirm, setPositionToConfirm] = useState<string>()
  const input = useRef<HTMLInputElement>(null)
  // The warning has the focused button, so the focus would leave the dialog with it.
  const closeWarning = (): void => {
    setPositionToConfirm(undefined)
    input.current?.focus()
  }
  const send = (to: string): void => {
    setPositionToConfirm(undefined)
    onSeek(to)
  }
  const submit = (read: FieldReader): void => {
    const to = toFeedPosition(read('to'), zone)
    return maySkipEvents(backlog, to) ? setPositionToConfirm(to) : send(to)
  }
  return (
    <DialogForm error={error} onSubmit={submit} onChange={() => setPositionToConfirm(undefined)}>
      <p className="quiet">{feed.seekEffect}</p>
      <PositionInput ref={input} label={feed.seekTo} name="to" required />
      <ErrorNotice error={error} />
      <div className="row">
        <SubmitButton label={feed.seek} {...(isSecondary && { className: 'second', autoFocus: false })} />
      </div>
      {positionToConfirm !== undefined && (
        <Notice role="alert" tone="warn" title={texts.seekWarning(backlog.lag)}>
          <span className="row">
            <Button kind="danger" label={texts.confirmSeek} onClick={() => send(positionToConfirm)} />
            <Button autoFocus label={cancel} onClick={closeWarning} />
          </span>
        </Notice>
      )}
      <p role="status">{positionToConfirm === undefined && status}</p>
    </DialogForm>
  )
}
