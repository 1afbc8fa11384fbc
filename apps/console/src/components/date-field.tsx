import { CalendarDays } from 'lucide-react'
import { useId, useRef, useState, type ChangeEvent } from 'react'
import { usePreferences, useUiStrings } from '../preferences/preferences.js'
import { parseTypedDays } from '../preferences/typed-time.js'
import { Field } from './form.js'
import { Button } from './page.js'

const earliestDate = '2000-01-01'

interface DateFieldProps {
  readonly label: string
  /** A date such as `2026-03-26`. */
  readonly value: string
  /** The latest allowed date. If the user enters a later date, this one is used instead. */
  readonly max: string
  /** Which day to use if the user enters a range of days, such as `March 2026`. */
  readonly edge?: 'first' | 'last'
  readonly onChange: (date: string) => void
}

/** A date input. The user can pick a date from the browser's calendar, or enter one in any format that the console displays. */
export const DateField = ({ label, value, max, edge = 'first', onChange }: DateFieldProps) => {
  const { zone } = usePreferences()
  const texts = useUiStrings().timeInput
  const calendarInput = useRef<HTMLInputElement>(null)
  const errorId = useId()
  /** The text that the user is editing, and the `value` prop at the time of the edit. The draft is discarded when the prop changes. */
  const [draft, setDraft] = useState<{ readonly text: string; readonly value: string; readonly isInvalid?: boolean }>()
  if (draft && draft.value !== value) {
    setDraft(undefined)
  }
  const parse = (text: string): string | undefined => {
    const date = parseTypedDays(text, zone)?.[edge]
    return date !== undefined && date >= earliestDate ? date : undefined
  }
  const select = (date: string) => {
    const allowedDate = date > max ? max : date
    setDraft({ text: allowedDate, value })
    if (allowedDate !== value) {
      onChange(allowedDate)
    }
  }
  // Typed text takes effect only when the user presses Enter or leaves the field, because a half-typed date such as `2026-03-2` is also a
  // valid date.
  const edit = ({ target, nativeEvent }: ChangeEvent<HTMLInputElement>) => {
    const { inputType = '', data, isComposing } = nativeEvent as InputEvent
    const isKeystroke = isComposing || data?.length === 1 || inputType.startsWith('delete')
    const date = isKeystroke ? undefined : parse(target.value)
    if (date) {
      select(date)
    } else {
      setDraft({ text: target.value, value })
    }
  }
  const finish = () => {
    if (!draft || draft.text.trim() === '') {
      setDraft(undefined)
      return
    }
    const date = parse(draft.text)
    if (date) {
      select(date)
    } else {
      setDraft({ ...draft, isInvalid: true })
    }
  }
  return (
    <div className="moment day picker">
      <Field
        label={label}
        value={draft?.text ?? value}
        placeholder="YYYY-MM-DD"
        aria-invalid={draft?.isInvalid}
        aria-describedby={draft?.isInvalid ? errorId : undefined}
        onChange={edit}
        onBlur={finish}
        onKeyDown={({ key, nativeEvent }) => {
          if (key === 'Enter' && !nativeEvent.isComposing) {
            finish()
          }
        }}
      />
      <Button kind="plain" icon={CalendarDays} aria-label={texts.pickDate} onClick={() => calendarInput.current?.showPicker()} />
      <input
        ref={calendarInput}
        type="date"
        min={earliestDate}
        max={max}
        value={value}
        tabIndex={-1}
        aria-hidden="true"
        onChange={({ target }) => target.value && select(target.value)}
      />
      {draft?.isInvalid && (
        <p id={errorId} role="alert" className="field-error bad">
          {texts.invalidDate}
        </p>
      )}
    </div>
  )
}
