import { keepPreviousData } from '@tanstack/react-query'
import { CalendarDays } from 'lucide-react'
import { useEffect, useRef, useState, type ReactNode } from 'react'
import { api } from '../api/client.js'
import { hasIndexLag } from '../api/completeness.js'
import { useHasScope } from '../api/session.js'
import { parseTime, parseTimeCandidates, formatForDateTimeInput, appendUtcOffset } from '../preferences/time-input.js'
import { normalizeTypedTime } from '../preferences/typed-time.js'
import { usePreferences, useUiStrings } from '../preferences/preferences.js'
import type { TimeZoneChoice } from '../preferences/time-zone.js'
import { Field } from './form.js'
import { Button } from './page.js'

/** The number of suggestions of each kind that are shown. */
export const maxSuggestions = 8

/**
 * Searches the ledger after the user stops typing. It finds one more of each kind than `maxSuggestions`, which tells whether the
 * suggestions are complete. `isCurrent` is true once the results are complete and belong to the current text.
 */
export const useDebouncedSearch = (input: string) => {
  const text = input.trim()
  const [q, setQuery] = useState(text)
  useEffect(() => {
    const timer = setTimeout(() => setQuery(text), 120)
    return () => clearTimeout(timer)
  }, [text])
  const enabled = useHasScope()('rooms:read') && q !== '' && text !== ''
  const options = { enabled, placeholderData: keepPreviousData, meta: { skipsNotices: true } }
  const { data, isPlaceholderData } = api.useQuery('get', '/v1/search', { params: { query: { q, limit: maxSuggestions + 1 } } }, options)
  const results = enabled ? data : undefined
  return { found: results, isCurrent: results !== undefined && q === text && !isPlaceholderData && !hasIndexLag(results) }
}

/** A document-level key handler that lets the up and down arrows move the focus through a field and its suggestions. */
export const handlePickerArrowKeys = (event: KeyboardEvent): void => {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
  const picker = document.activeElement?.closest('.picker')
  // While an input method composes text, the arrow keys choose among its candidates.
  if (!step || !picker || event.isComposing) {
    return
  }
  event.preventDefault()
  const focusable = [...picker.querySelectorAll<HTMLElement>('input, a, button')]
  focusable[focusable.indexOf(document.activeElement as HTMLElement) + step]?.focus()
}

interface ChoiceListProps {
  readonly label: string
  /** Whether the label is displayed, in addition to being read by screen readers. */
  readonly showsLabel?: boolean
  /** The values to choose from, each with an optional description. */
  readonly choices: readonly (readonly [text: string, detail?: string | null])[]
  /** A remark below the choices. */
  readonly note?: string | undefined
  readonly onChoose: (text: string) => void
}

/** A list of choices shown below an input field. */
const ChoiceList = ({ label, showsLabel, choices, note, onChoose }: ChoiceListProps) => {
  const list = useRef<HTMLUListElement>(null)
  const choose = (text: string) => {
    // Selecting an option removes the list, so move the focus back to the input field first.
    list.current!.closest('.picker')!.querySelector('input')!.focus()
    onChoose(text)
  }
  return (
    <ul ref={list} className="found" aria-label={label}>
      {showsLabel && (
        <li className="quiet" aria-hidden="true">
          {label}
        </li>
      )}
      {choices.map(([text, detail]) => (
        <li key={text}>
          <Button
            kind="plain"
            label={
              <>
                {text} {detail && <span className="quiet">{detail}</span>}
              </>
            }
            onClick={() => choose(text)}
          />
        </li>
      ))}
      {note && <li className="quiet">{note}</li>}
    </ul>
  )
}

interface SuggestionsProps {
  readonly suggest: 'accounts' | 'rooms'
  readonly text: string
  readonly onChoose: (id: string) => void
}

/** Suggests known account or room IDs. Renders nothing once the text matches one of them exactly. */
export const IdSuggestions = ({ suggest, text, onChoose }: SuggestionsProps) => {
  const { suggestions, moreSuggestions } = useUiStrings()
  const { found: results } = useDebouncedSearch(text)
  const accounts = results?.accounts.map(({ account }) => [account] as const)
  const choices = suggest === 'accounts' ? accounts : results?.rooms.map(({ roomId, roomName }) => [roomId, roomName] as const)
  if (!choices?.length || choices.some(([id]) => id === text.trim())) {
    return null
  }
  const note = choices.length > maxSuggestions ? moreSuggestions : undefined
  return <ChoiceList label={suggestions} choices={choices.slice(0, maxSuggestions)} note={note} onChoose={onChoose} />
}

interface PickerProps {
  readonly label: ReactNode
  readonly name: string
  readonly value?: string | undefined
  readonly placeholder?: string
  readonly required?: boolean
}

interface IdFieldProps extends PickerProps, Pick<SuggestionsProps, 'suggest'> {
  /** The initial text. A dialog uses this instead of `value`, whose changes replace the text. */
  readonly defaultValue?: string | undefined
  /** Called when the user leaves the field, or selects a suggestion. */
  readonly onChoose?: (id: string) => void
  /** Called with each change by the user. */
  readonly onEdit?: (id: string) => void
}

/** An input for an account or room ID. It suggests known IDs and warns about an account that has never owned a room. */
export const IdField = ({ suggest, value = '', defaultValue, onChoose, onEdit, ...field }: IdFieldProps) => {
  const texts = useUiStrings().commands
  const [id, setId] = useState(defaultValue ?? value)
  const edit = (text: string): void => {
    setId(text)
    onEdit?.(text.trim())
  }
  const [lastValue, setLastValue] = useState(value)
  if (lastValue !== value) {
    setLastValue(value)
    setId(value)
  }
  const { found: results, isCurrent } = useDebouncedSearch(id)
  const isNew = suggest === 'accounts' && isCurrent && !results?.accounts.some(({ account }) => account === id.trim())
  return (
    <div className="picker">
      <Field {...field} value={id} onChange={({ target }) => edit(target.value)} onBlur={() => onChoose?.(id.trim())} />
      {isNew && <p className="unsure">{texts.neverOwned(id.trim())}</p>}
      <IdSuggestions
        suggest={suggest}
        text={id}
        onChoose={(chosen) => {
          edit(chosen)
          onChoose?.(chosen)
        }}
      />
    </div>
  )
}

/** Warns that a text is not the ID of a known room, as when it is a room's title. It needs `rooms:read`. */
export const UnknownRoomWarning = ({ roomId }: { readonly roomId: string }) => {
  const texts = useUiStrings().commands
  const { found: results, isCurrent } = useDebouncedSearch(roomId)
  const isUnknown = isCurrent && !results?.rooms.some((room) => room.roomId === roomId)
  return isUnknown && <span className="line unsure">{texts.unknownRoomId(roomId)}</span>
}

/** Adds the UTC offset to a time that occurs twice, because it would otherwise not parse when the form is submitted again. */
const formatUnambiguously = (at: string, zone: TimeZoneChoice): string => {
  const text = formatForDateTimeInput(at, zone)
    .replace('T', ' ')
    .replace(/\.000$/, '')
  return parseTimeCandidates(text, zone).length > 1 ? appendUtcOffset(text, at, zone) : text
}

/**
 * A date and time input. The user can pick a value from the browser's calendar, type it in the displayed time zone, or paste it in
 * any format that the console displays. If the time occurs twice because clocks were set back, the field asks which one the user means.
 *
 * @param props.value The initial value, in RFC 3339 format.
 */
export const TimeField = ({ value, placeholder = 'YYYY-MM-DD hh:mm', ...field }: PickerProps) => {
  const { zone } = usePreferences()
  const texts = useUiStrings().timeInput
  const textInput = useRef<HTMLInputElement>(null)
  const calendarInput = useRef<HTMLInputElement>(null)
  const [choices, setChoices] = useState<readonly (readonly [string])[]>([])
  const validate = (typed: string) => {
    const text = normalizeTypedTime(typed, zone)
    const instants = parseTimeCandidates(text, zone)
    const isSkipped = instants.length === 0 && parseTime(text, 'utc') !== undefined
    const unparsedMessage = isSkipped ? texts.nonexistent : texts.invalid
    const problem = instants.length > 1 ? texts.ambiguous : unparsedMessage
    textInput.current!.setCustomValidity(!text || instants.length === 1 ? '' : problem)
    setChoices(instants.length > 1 ? instants.map((instant) => [appendUtcOffset(text, instant, zone)]) : [])
  }
  const fill = (text: string) => {
    textInput.current!.value = text
    textInput.current!.focus()
    validate(text)
  }
  return (
    <div className="moment picker">
      <Field
        {...field}
        ref={textInput}
        key={`${value} ${zone}`}
        defaultValue={value && formatUnambiguously(value, zone)}
        placeholder={placeholder}
        onInput={({ currentTarget }) => validate(currentTarget.value)}
      />
      <Button kind="plain" icon={CalendarDays} aria-label={texts.pick} onClick={() => calendarInput.current?.showPicker()} />
      <input
        ref={calendarInput}
        type="datetime-local"
        step="1"
        tabIndex={-1}
        aria-hidden="true"
        onChange={({ target }) => fill(target.value.replace('T', ' '))}
      />
      {choices.length > 0 && <ChoiceList label={texts.ambiguous} showsLabel choices={choices} onChoose={fill} />}
    </div>
  )
}
