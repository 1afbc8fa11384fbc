import { keepPreviousData } from '@tanstack/react-query'
import { useEffect, useRef, useState, type ReactNode } from 'react'
import { api } from '../api/client.js'
import { useCan } from '../api/session.js'
import { momentIn, momentsIn, textOf, withOffset } from '../preferences/moment.js'
import { usePreferences, useTexts } from '../preferences/preferences.js'
import { Field } from './form.js'
import { Button } from './page.js'

/** @returns what the ledger knows by a part of its name, once the typing rests; `isOfText`: it has answered about this very text */
export const useFound = (typed: string) => {
  const text = typed.trim()
  const [q, setText] = useState(text)
  useEffect(() => {
    const timer = setTimeout(() => setText(text), 120)
    return () => clearTimeout(timer)
  }, [text])
  const enabled = useCan()('rooms:read') && q !== '' && text !== ''
  const options = { enabled, placeholderData: keepPreviousData }
  const { data, isPlaceholderData } = api.useQuery('get', '/v1/search', { params: { query: { q } } }, options)
  const found = enabled ? data : undefined
  return { found, isOfText: found !== undefined && q === text && !isPlaceholderData }
}

/** Up and down go through a field and its suggestions, as Tab does; for the whole page. */
export const goByArrows = (event: KeyboardEvent): void => {
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
  const picker = document.activeElement?.closest('.picker')
  if (!step || !picker) {
    return
  }
  event.preventDefault()
  const all = [...picker.querySelectorAll<HTMLElement>('input, a, button')]
  all[all.indexOf(document.activeElement as HTMLElement) + step]?.focus()
}

interface ChoicesProps {
  readonly label: string
  /** Whether the label is seen. */
  readonly isQuestion?: boolean
  /** Texts, each with what is said of it. */
  readonly choices: readonly (readonly [text: string, detail?: string | null])[]
  readonly onChoose: (text: string) => void
}

/** Texts to choose from, below the field that they are for. */
const Choices = ({ label, isQuestion, choices, onChoose }: ChoicesProps) => {
  const list = useRef<HTMLUListElement>(null)
  const choose = (text: string) => {
    // The list goes with the choice, and the focus would go with it.
    list.current!.closest('.picker')!.querySelector('input')!.focus()
    onChoose(text)
  }
  return (
    <ul ref={list} className="found" aria-label={label}>
      {isQuestion && (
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
    </ul>
  )
}

interface SuggestionsProps {
  readonly of: 'accounts' | 'rooms'
  readonly text: string
  readonly onChoose: (id: string) => void
}

/** Ids that the ledger knows. None, once the text is one of them. */
export const Suggestions = ({ of, text, onChoose }: SuggestionsProps) => {
  const { suggestions } = useTexts()
  const { found } = useFound(text)
  const accounts = found?.accounts.map(({ account }) => [account] as const)
  const choices = of === 'accounts' ? accounts : found?.rooms.map(({ roomId, roomName }) => [roomId, roomName] as const)
  if (!choices?.length || choices.some(([id]) => id === text.trim())) {
    return null
  }
  return <Choices label={suggestions} choices={choices} onChoose={onChoose} />
}

interface PickerProps {
  readonly label: ReactNode
  readonly name: string
  readonly value?: string | undefined
  readonly required?: boolean
}

/** Takes an account or a room: suggests those that the ledger knows, and points out an account that it has never seen own a room. */
export const IdField = ({ of, value = '', ...field }: PickerProps & Pick<SuggestionsProps, 'of'>) => {
  const texts = useTexts().act
  const [id, setId] = useState(value)
  const { found, isOfText } = useFound(id)
  const isNew = of === 'accounts' && isOfText && !found?.accounts.some(({ account }) => account === id.trim())
  return (
    <div className="picker">
      <Field {...field} value={id} onChange={({ target }) => setId(target.value)} />
      {isNew && <p className="unsure">{texts.neverOwned(id.trim())}</p>}
      <Suggestions of={of} text={id} onChoose={setId} />
    </div>
  )
}

/**
 * Takes a time as people have it: picked from the browser's calendar, typed in the zone shown, or pasted from a log (RFC 3339). In the
 * night that sets the clocks back, it asks which of two moments is meant.
 * @param props.value RFC 3339
 */
export const MomentField = ({ value, ...field }: PickerProps) => {
  const { zone } = usePreferences()
  const texts = useTexts().moment
  const typed = useRef<HTMLInputElement>(null)
  const picked = useRef<HTMLInputElement>(null)
  const [choices, setChoices] = useState<readonly (readonly [string])[]>([])
  const check = (text: string) => {
    const moments = momentsIn(text, zone)
    const isSkipped = moments.length === 0 && momentIn(text, 'utc') !== undefined
    const problem = moments.length > 1 ? texts.twice : isSkipped ? texts.skipped : texts.invalid
    typed.current!.setCustomValidity(!text || moments.length === 1 ? '' : problem)
    setChoices(moments.length > 1 ? moments.map((moment) => [withOffset(text, moment)]) : [])
  }
  const fill = (text: string) => {
    typed.current!.value = text
    typed.current!.focus()
    check(text)
  }
  return (
    <div className="moment picker">
      <Field
        {...field}
        ref={typed}
        key={`${value} ${zone}`}
        defaultValue={value && textOf(value, zone).replace('T', ' ')}
        placeholder="2026-03-26 17:29"
        onInput={({ currentTarget }) => check(currentTarget.value)}
      />
      <Button kind="plain" label={<span aria-hidden="true">▾</span>} aria-label={texts.pick} onClick={() => picked.current?.showPicker()} />
      <input
        ref={picked}
        type="datetime-local"
        step="1"
        tabIndex={-1}
        aria-hidden="true"
        onChange={({ target }) => fill(target.value.replace('T', ' '))}
      />
      {choices.length > 0 && <Choices label={texts.twice} isQuestion choices={choices} onChoose={fill} />}
    </div>
  )
}
