import { useNavigate, useSearch } from '@tanstack/react-router'
import { useEffect, useState, type ReactNode } from 'react'
import { momentIn } from '../preferences/moment.js'
import { usePreferences, useTexts } from '../preferences/preferences.js'
import { Field, Form, Select } from './form.js'
import { Button } from './page.js'
import { Suggestions } from './pickers.js'

/** What stands behind the `?` of an address: text, as it stands there. An account such as `007` stays itself. */
export type Search = Readonly<Record<string, string | undefined>>

/**
 * The filters of a screen. They stand in its address, so that it can be shared.
 * @returns them, and what changes them; `isStep`: the browser's way back leads to how they were
 */
export const useFilters = (): readonly [Search, (changed: Search, isStep?: boolean) => void] => {
  const search = useSearch({ strict: false })
  const go = useNavigate()
  return [search, (changed, isStep = false) => void go({ to: '.', search: changed, replace: !isStep, resetScroll: false })]
}

interface FilterProps {
  /** As the API names it. */
  readonly name: string
  readonly label: ReactNode
}

interface TextFilterProps extends FilterProps {
  /** What is suggested while somebody types. */
  readonly of?: 'accounts' | 'rooms'
  /** `moment`: a time as people write it. It stands in the address as RFC 3339. */
  readonly type?: 'text' | 'search' | 'number' | 'moment'
}

/** Asks for what was typed once the typing rests. */
export const TextFilter = ({ name, label, type = 'text', of }: TextFilterProps) => {
  const [search, change] = useFilters()
  const { zone } = usePreferences()
  const value = search[name] ?? ''
  /** For the address; half a date asks for nothing yet. */
  const wantedOf = (text: string): string => (type === 'moment' ? (momentIn(text, zone) ?? '') : text.trim())
  const [typed, setTyped] = useState(value)
  const [known, setKnown] = useState(value)
  if (known !== value) {
    setKnown(value)
    // Changed by somebody else, such as the button that clears all.
    if (wantedOf(typed) !== value) {
      setTyped(value)
    }
  }
  useEffect(() => {
    const wanted = wantedOf(typed)
    if (wanted === value) {
      return
    }
    const timer = setTimeout(() => change({ ...search, [name]: wanted || undefined }), 250)
    return () => clearTimeout(timer)
  })
  const shape = type === 'moment' ? { placeholder: '2026-03-26 17:29' } : { type }
  const field = <Field label={label} value={typed} onChange={({ target }) => setTyped(target.value)} {...shape} />
  if (!of) {
    return field
  }
  return (
    <div className="picker">
      {field}
      <Suggestions of={of} text={typed} onChoose={setTyped} />
    </div>
  )
}

interface ChoiceFilterProps extends FilterProps {
  readonly options: Readonly<Record<string, string>>
  /** What it is called when nothing is chosen. */
  readonly otherwise?: string
}

export const ChoiceFilter = ({ name, label, options, otherwise }: ChoiceFilterProps) => {
  const { any } = useTexts()
  const [search, change] = useFilters()
  const choose = (value: string) => change({ ...search, [name]: value || undefined })
  return (
    <label>
      {label}
      <Select options={options} none={otherwise ?? any} value={search[name] ?? ''} onChange={({ target }) => choose(target.value)} />
    </label>
  )
}

/** The fields, and a way to get rid of all that was set. */
export const Filters = ({ children }: { readonly children: ReactNode }) => {
  const { clearFilters } = useTexts()
  const [search, change] = useFilters()
  return (
    <Form className="fields">
      {children}
      {Object.keys(search).length > 0 && <Button kind="plain" label={clearFilters} onClick={() => change({})} />}
    </Form>
  )
}
