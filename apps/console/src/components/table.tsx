import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { ArrowDown, ArrowUp, ChevronsUpDown, type LucideIcon } from 'lucide-react'
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState, type ReactNode } from 'react'
import { flattenPages, useLoadMore, type PagedQuery } from '../api/pagination.js'
import { useUiStrings } from '../preferences/preferences.js'
import { useFilters } from './filters.js'
import { Button, EmptyState, QueryResult } from './page.js'
import { useIsPrinting } from './use-is-printing.js'

export interface TableColumn<Row> {
  readonly title: string
  readonly cell: (row: Row) => ReactNode
  /**
   * The column's CSS class: `wide`, `when`, `number`, and others. See `styles/tables.css`. On a phone, a `secondary` column is
   * hidden, a `self-evident` one has no title, an `inline` one has its title on the same line, a `text` one gets the full width, and a
   * `corner` one is at the top right of its row.
   */
  readonly className?: string
  /** The API sort order that a click on the header applies, such as `-updatedAt`. A second click reverses it. */
  readonly sort?: string
}

interface TableProps<Row> {
  /** The table's accessible name. */
  readonly label: string
  readonly columns: readonly TableColumn<Row>[]
  readonly rows: readonly Row[]
  readonly keyOf: (row: Row) => string
  /** The text shown instead of the table if there are no rows. */
  readonly emptyText?: string
  readonly emptyIcon?: LucideIcon
  /** Whether there are more rows that have not been loaded. If so, a printed page notes that the table is incomplete. */
  readonly hasMore?: boolean
  /** Called when the last rows scroll into view. */
  readonly onEnd?: (() => void) | undefined
  /** The typical row height on a wide screen, in pixels. If a row turns out to have a different height, the rows below it shift. */
  readonly rowHeight?: number
  /** The sort order that the API uses by default. */
  readonly sort?: string
  /** Returns a row's searchable text. The default is all of the row's values. */
  readonly getSearchText?: (row: Row) => string
  /** Whether the page has its own search box, in which case the table does not add one. */
  readonly hasExternalSearch?: boolean
}

/** Tables with at least this many rows get a search box, because the browser's Find command sees only rendered rows. */
const minRowsForSearch = 31

/** Tables with at most this many rows render all of them. */
const maxRowsWithoutVirtualization = 30

/** Joins all values nested in an object or array into one string, leaving out the keys. */
export const toSearchText = (value: unknown): string =>
  typeof value === 'object' && value !== null ? Object.values(value).map(toSearchText).join(' ') : String(value ?? '')

/** Returns the rows that contain every word of the search text. */
const useMatchingRows = <Row,>(rows: readonly Row[], getSearchText: (row: Row) => string, text: string): readonly Row[] =>
  useMemo(() => {
    const words = text.toLowerCase().split(/\s+/).filter(Boolean)
    if (words.length === 0) {
      return rows
    }
    return rows.filter((row) => {
      const rowText = getSearchText(row).toLowerCase()
      return words.every((word) => rowText.includes(word))
    })
  }, [rows, getSearchText, text])

/** A virtualized table that can display any number of rows. */
export const Table = <Row,>(props: TableProps<Row>) =>
  props.emptyText && props.rows.length === 0 ? <EmptyState title={props.emptyText} icon={props.emptyIcon} /> : <VirtualTable {...props} />

/** A table for a paginated query. It loads the next page when the last rows scroll into view. */
export const PagedTable = <Row,>({ query, ...table }: Omit<TableProps<Row>, 'rows' | 'onEnd'> & { readonly query: PagedQuery<Row> }) => {
  const loadMore = useLoadMore(query)
  return (
    <QueryResult query={query}>
      {(data) => <Table {...table} rows={flattenPages(data)} onEnd={loadMore} hasMore={query.hasNextPage} />}
    </QueryResult>
  )
}

/** Renders only the visible rows, with spacers in place of the rest. When the page is printed, all loaded rows are rendered. */
const VirtualTable = <Row,>(props: TableProps<Row>) => {
  const { label, columns, rows: allRows, keyOf, onEnd, rowHeight = 42, sort, getSearchText = toSearchText, hasExternalSearch } = props
  const texts = useUiStrings()
  const [searchText, setSearchText] = useState('')
  const rows = useMatchingRows(allRows, getSearchText, searchText)
  const body = useRef<HTMLTableSectionElement>(null)
  const [scrollMargin, setScrollMargin] = useState(0)
  useLayoutEffect(() => {
    const measure = () => setScrollMargin(Math.round(body.current!.getBoundingClientRect().top + scrollY))
    measure()
    // Content above the table can grow as it loads, which moves the table.
    const observer = new ResizeObserver(measure)
    observer.observe(document.body)
    return () => observer.disconnect()
  }, [])
  // The virtualizer lays out all rows again whenever this function changes. Without `useCallback`, that happens on every scroll
  // event.
  const getItemKey = useCallback((index: number) => keyOf(rows[index]!), [keyOf, rows])
  const virtualizer = useWindowVirtualizer({
    count: rows.length,
    estimateSize: () => rowHeight,
    overscan: 6,
    scrollMargin,
    getItemKey,
    // With `flushSync`, every scroll event would render synchronously and block other work until the render finishes.
    useFlushSync: false,
  })
  const visibleRows = virtualizer.getVirtualItems()
  const last = visibleRows.at(-1)
  const isShort = rows.length <= maxRowsWithoutVirtualization
  // A short table counts as scrolled to the end, so more pages keep loading while a search has only a few matches.
  const isAtEnd = isShort || (last !== undefined && last.index >= rows.length - 20)
  useEffect(() => {
    if (isAtEnd) {
      onEnd?.()
    }
  }, [isAtEnd, onEnd])

  const rendersAll = useIsPrinting() || isShort
  const renderedRows = rendersAll ? rows.map((row, index) => ({ index, key: keyOf(row) })) : visibleRows

  const table = (
    <table aria-label={label} aria-rowcount={rows.length + 1}>
      <thead>
        <tr>
          {columns.map((column) =>
            column.sort ? (
              <SortableHeader key={column.title} {...column} sort={column.sort} defaultSort={sort} />
            ) : (
              <th key={column.title} scope="col" className={column.className}>
                <span className={column.className === 'check' ? 'visually-hidden' : undefined}>{column.title}</span>
              </th>
            ),
          )}
        </tr>
      </thead>
      <tbody ref={body}>
        <SpacerRow columns={columns.length} height={rendersAll ? 0 : (visibleRows[0]?.start ?? scrollMargin) - scrollMargin} />
        {renderedRows.map(({ index, key }) => (
          <tr key={key} data-index={index} aria-rowindex={index + 2} ref={virtualizer.measureElement}>
            {columns.map(({ title, cell, className }) => (
              <td key={title} className={className} data-title={title}>
                {cell(rows[index]!)}
              </td>
            ))}
          </tr>
        ))}
        <SpacerRow columns={columns.length} height={last && !rendersAll ? virtualizer.getTotalSize() + scrollMargin - last.end : 0} />
      </tbody>
    </table>
  )
  const hasSearch = !hasExternalSearch && allRows.length >= minRowsForSearch
  return (
    <>
      {props.hasMore && <p className="print-only unsure">{texts.printIncomplete(allRows.length)}</p>}
      {hasSearch && (
        <p className="apart quiet">
          <input
            className="table-search"
            type="search"
            aria-label={texts.searchTable(label)}
            placeholder={texts.searchTable(label)}
            onChange={({ target }) => setSearchText(target.value)}
          />
          {searchText && <span aria-live="polite">{texts.rowCount(rows.length)}</span>}
        </p>
      )}
      {table}
    </>
  )
}

interface SortableHeaderProps extends Pick<TableColumn<never>, 'title' | 'className'> {
  readonly sort: string
  readonly defaultSort: string | undefined
}

const sortIcons = { ascending: ArrowUp, descending: ArrowDown, none: ChevronsUpDown }

const reverseSort = (sort: string): string => (sort.startsWith('-') ? sort.slice(1) : `-${sort}`)

/** A column header that sorts the table. The sort order is kept in the URL. */
const SortableHeader = ({ title, className, sort, defaultSort }: SortableHeaderProps) => {
  const [search, setFilters] = useFilters()
  const current = search['sort'] ?? defaultSort
  const isSorted = current === sort || current === reverseSort(sort)
  const direction = current?.startsWith('-') ? 'descending' : 'ascending'
  const order = isSorted ? direction : 'none'
  return (
    <th scope="col" className={className} aria-sort={order}>
      <Button
        kind="plain"
        icon={sortIcons[order]}
        label={title}
        onClick={() => setFilters({ ...search, sort: current === sort ? reverseSort(sort) : sort })}
      />
    </th>
  )
}

const SpacerRow = ({ columns, height }: { readonly columns: number; readonly height: number }) =>
  height > 0 && (
    <tr aria-hidden="true" className="gap">
      <td colSpan={columns} style={{ height }} />
    </tr>
  )
