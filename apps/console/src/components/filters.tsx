import { useNavigate, useSearch } from '@tanstack/react-router'
import { SlidersHorizontal } from 'lucide-react'
import { Children, isValidElement, useEffect, useMemo, useState, type ReactNode } from 'react'
import { parseTypedTime } from '../preferences/typed-time.js'
import { usePreferences, useUiStrings } from '../preferences/preferences.js'
import { Field, Form, Select } from './form.js'
import { Button } from './page.js'
import { IdSuggestions } from './pickers.js'

/** The parameters of a query string. Values stay strings, so an account such as `007` is never converted to a number. */
export type SearchParams = Readonly<Record<string, string | undefined>>

/**
 * Returns a page's filters and a function that replaces them. Filters are kept in the URL so that it can be shared. Pass
 * `addsHistoryEntry` to make the browser's Back button restore the previous filters.
 */
export const useFilters = (): readonly [SearchParams, (filters: SearchParams, addsHistoryEntry?: boolean) => void] => {
  const search = useSearch({ strict: false })
  const navigate = useNavigate()
  return [
    search,
    (filters, addsHistoryEntry = false) => void navigate({ to: '.', search: filters, replace: !addsHistoryEntry, resetScroll: false }),
  ]
}

interface FilterProps {
  /** The name of the API's query parameter. */
  readonly name: string
  readonly label: ReactNode
}

interface TextFilterProps extends FilterProps {
  /** The kind of ID to suggest while the user types. */
  readonly suggest?: 'accounts' | 'rooms'
  /** A `time` filter accepts a date and time in the displayed time zone, and writes it to the URL in RFC 3339 format. */
  readonly type?: 'text' | 'search' | 'number' | 'time'
}

/** A text filter that updates the URL after the user stops typing. */
export const TextFilter = ({ name, label, type = 'text', suggest }: TextFilterProps) => {
  const [search, setFilters] = useFilters()
  const { zone } = usePreferences()
  const { timeInput } = useUiStrings()
  const value = search[name] ?? ''
  const [input, setInput] = useState(value)
  // An incomplete date does not filter anything. The value is memoized, because a relative time such as `3 min ago` would otherwise resolve
  // to a new value on every render.
  const filterValue = useMemo(() => (type === 'time' ? (parseTypedTime(input, zone) ?? '') : input.trim()), [type, input, zone])
  const [lastValue, setLastValue] = useState(value)
  if (lastValue !== value) {
    setLastValue(value)
    // The URL was changed from outside this field, for example by the "Clear filters" button.
    if (filterValue !== value) {
      setInput(value)
    }
  }
  useEffect(() => {
    if (filterValue === value) {
      return
    }
    const timer = setTimeout(() => setFilters({ ...search, [name]: filterValue || undefined }), 250)
    return () => clearTimeout(timer)
  })
  const isIgnored = input.trim() !== '' && filterValue === ''
  const inputProps =
    type === 'time'
      ? { placeholder: 'YYYY-MM-DD hh:mm', className: 'time', 'aria-invalid': isIgnored, title: isIgnored ? timeInput.invalid : undefined }
      : { type }
  const field = <Field label={label} value={input} onChange={({ target }) => setInput(target.value)} {...inputProps} />
  if (!suggest) {
    return field
  }
  return (
    <div className="picker">
      {field}
      <IdSuggestions suggest={suggest} text={input} onChoose={setInput} />
    </div>
  )
}

interface SelectFilterProps extends FilterProps {
  readonly options: Readonly<Record<string, string>>
  /** The label of the empty option. */
  readonly emptyLabel?: string
}

export const SelectFilter = ({ name, label, options, emptyLabel }: SelectFilterProps) => {
  const { any } = useUiStrings()
  const [search, setFilters] = useFilters()
  const select = (value: string) => setFilters({ ...search, [name]: value || undefined })
  return (
    <label>
      {label}
      <Select options={options} emptyLabel={emptyLabel ?? any} value={search[name] ?? ''} onChange={({ target }) => select(target.value)} />
    </label>
  )
}

/** The query parameters that do not expand the filters on a phone, because their values are visible elsewhere. */
const alwaysVisibleParams = new Set(['q', 'sort', 'totalsSort', 'by', 'operationId', 'period', 'date', 'from', 'to'])

/** Lays out a page's filter fields, with a button that clears them all. A phone shows only the first field until more are needed. */
export const FilterBar = ({ children }: { readonly children: ReactNode }) => {
  const { clearFilters, filters } = useUiStrings()
  const [search, setFilters] = useFilters()
  const [firstField, ...otherFields] = Children.toArray(children)
  const isFolded = (name: string): boolean =>
    !alwaysVisibleParams.has(name) || otherFields.some((field) => isValidElement<FilterProps>(field) && field.props.name === name)
  const hasFilters = Object.keys(search).some(isFolded)
  const [isExpanded, setExpanded] = useState(hasFilters)
  const [hadFilters, setHadFilters] = useState(hasFilters)
  if (hadFilters !== hasFilters) {
    setHadFilters(hasFilters)
    setExpanded(isExpanded || hasFilters)
  }
  return (
    <Form className="fields filters">
      {firstField}
      {otherFields.length > 0 && (
        <Button icon={SlidersHorizontal} label={filters} aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)} />
      )}
      {otherFields}
      {Object.keys(search).length > 0 && <Button kind="plain" label={clearFilters} onClick={() => setFilters({})} />}
    </Form>
  )
}
