import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState, type ReactNode } from 'react'
import { itemsOf, useReadOn, type PagedQuery } from '../api/pages.js'
import { useTexts } from '../preferences/preferences.js'
import { useFilters } from './filters.js'
import { Button, Loaded } from './page.js'

export interface Column<Row> {
  readonly title: string
  readonly cell: (row: Row) => ReactNode
  /** `when`: as wide as a time. `recent`: as wide as how long ago it was. `number`: to the right. */
  readonly className?: string
  /** What the API calls the order that a click on the title asks for, such as `-updatedAt`; a second click turns it round. */
  readonly sort?: string
}

interface TableProps<Row> {
  /** What a screen reader calls it. */
  readonly label: string
  readonly columns: readonly Column<Row>[]
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string
  /** What stands in its place where there are no rows. */
  readonly none?: string
  /** Called when the last rows come into view. */
  readonly onEnd?: (() => void) | undefined
  /** Pixels that most rows are high on a wide screen: a row of another height moves those below it once it is drawn. */
  readonly rowHeight?: number
  /** What the API calls the order that it has by itself. */
  readonly sort?: string
  /** What of a row is searched, if its data does not say it. */
  readonly wordsOf?: (row: Row) => string
  /** Whether the screen has a search of its own. */
  readonly isSearched?: boolean
}

/** Rows from which on a table can be searched: the browser finds only what is drawn. */
const many = 30

/** All that a value holds, without the names of its fields. */
export const textOf = (value: unknown): string =>
  typeof value === 'object' && value !== null ? Object.values(value).map(textOf).join(' ') : String(value ?? '')

/** Those of the rows that have all words of a text. */
const useSearched = <Row,>(rows: readonly Row[], wordsOf: (row: Row) => string, text: string): readonly Row[] =>
  useMemo(() => {
    const words = text.toLowerCase().split(/\s+/).filter(Boolean)
    if (words.length === 0) {
      return rows
    }
    return rows.filter((row) => {
      const all = wordsOf(row).toLowerCase()
      return words.every((word) => all.includes(word))
    })
  }, [rows, wordsOf, text])

/** A table of any length. */
export const Table = <Row,>(props: TableProps<Row>) =>
  props.none && props.rows.length === 0 ? <p className="quiet">{props.none}</p> : <Rows {...props} />

/** All that a query has read; the next page is read when the end of the table comes into view. */
export const PagedTable = <Row,>({ query, ...table }: Omit<TableProps<Row>, 'rows' | 'onEnd'> & { readonly query: PagedQuery<Row> }) => {
  const readOn = useReadOn(query)
  return <Loaded query={query}>{(data) => <Table {...table} rows={itemsOf(data)} onEnd={readOn} />}</Loaded>
}

/** Only the rows in view are there, between two empty ones that are as high as all others. */
const Rows = <Row,>(props: TableProps<Row>) => {
  const { label, columns, rows: all, keyOf, onEnd, rowHeight = 40, sort, wordsOf = textOf, isSearched } = props
  const texts = useTexts()
  const [sought, seek] = useState('')
  const rows = useSearched(all, wordsOf, sought)
  const body = useRef<HTMLTableSectionElement>(null)
  const [scrollMargin, setScrollMargin] = useState(0)
  useLayoutEffect(() => {
    const measure = () => setScrollMargin(Math.round(body.current!.getBoundingClientRect().top + scrollY))
    measure()
    // What stands above may grow while it is read.
    const observer = new ResizeObserver(measure)
    observer.observe(document.body)
    return () => observer.disconnect()
  }, [])
  // Each new function has the virtualizer lay out all rows again: at each step of scrolling, without the callback.
  const getItemKey = useCallback((index: number) => keyOf(rows[index]!), [keyOf, rows])
  const virtualizer = useWindowVirtualizer({
    count: rows.length,
    estimateSize: () => rowHeight,
    overscan: 6,
    scrollMargin,
    getItemKey,
    // Else each step of scrolling is drawn before anything else is done, however much it is.
    useFlushSync: false,
  })
  const shown = virtualizer.getVirtualItems()
  const last = shown.at(-1)
  const isAtEnd = last !== undefined && last.index >= rows.length - 20
  useEffect(() => {
    if (isAtEnd) {
      onEnd?.()
    }
  }, [isAtEnd, onEnd])

  const table = (
    <table aria-label={label} aria-rowcount={rows.length + 1}>
      <thead>
        <tr>
          {columns.map((column) =>
            column.sort ? (
              <SortedBy key={column.title} {...column} sort={column.sort} otherwise={sort} />
            ) : (
              <th key={column.title} scope="col" className={column.className}>
                {column.title}
              </th>
            ),
          )}
        </tr>
      </thead>
      <tbody ref={body}>
        <Gap columns={columns.length} height={(shown[0]?.start ?? scrollMargin) - scrollMargin} />
        {shown.map(({ index, key }) => (
          <tr key={key} data-index={index} aria-rowindex={index + 2} ref={virtualizer.measureElement}>
            {columns.map(({ title, cell, className }) => (
              <td key={title} className={className} data-title={title}>
                {cell(rows[index]!)}
              </td>
            ))}
          </tr>
        ))}
        <Gap columns={columns.length} height={last ? virtualizer.getTotalSize() + scrollMargin - last.end : 0} />
      </tbody>
    </table>
  )
  if (isSearched || all.length < many) {
    return table
  }
  return (
    <>
      <p className="apart quiet">
        <input
          type="search"
          aria-label={texts.searchIn(label)}
          placeholder={texts.searchIn(label)}
          onChange={({ target }) => seek(target.value)}
        />
        {sought && <span aria-live="polite">{texts.matches(rows.length)}</span>}
      </p>
      {table}
    </>
  )
}

interface SortedByProps extends Pick<Column<never>, 'title' | 'className'> {
  readonly sort: string
  readonly otherwise: string | undefined
}

const turned = (sort: string): string => (sort.startsWith('-') ? sort.slice(1) : `-${sort}`)

/** The title of a column that sorts the table. The order stands in the address. */
const SortedBy = ({ title, className, sort, otherwise }: SortedByProps) => {
  const [search, change] = useFilters()
  const current = search['sort'] ?? otherwise
  const isSorted = current === sort || current === turned(sort)
  const order = !isSorted ? 'none' : current.startsWith('-') ? 'descending' : 'ascending'
  return (
    <th scope="col" className={className} aria-sort={order}>
      <Button kind="plain" label={title} onClick={() => change({ ...search, sort: current === sort ? turned(sort) : sort })} />
    </th>
  )
}

const Gap = ({ columns, height }: { readonly columns: number; readonly height: number }) =>
  height > 0 && (
    <tr aria-hidden="true" className="gap">
      <td colSpan={columns} style={{ height }} />
    </tr>
  )
