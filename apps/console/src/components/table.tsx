import { useLocation } from '@tanstack/react-router'
import { useWindowVirtualizer } from '@tanstack/react-virtual'
import { ArrowDown, ArrowUp, ChevronLeft, ChevronRight, ChevronsUpDown, type LucideIcon } from 'lucide-react'
import { useCallback, useEffect, useLayoutEffect, useRef, useState, type ReactNode, type Ref } from 'react'
import { flattenPages, useLoadMore, type PagedQuery } from '../api/pagination.js'
import { useUiStrings } from '../preferences/preferences.js'
import { useFilters } from './filters.js'
import { Button, EmptyState, QueryResult } from './page.js'
import { ShownTextReader } from './shown-texts.js'
import { TableSearchBox, useTableSearch, type TableSearch } from './table-search.js'
import { useIsPrinting } from './use-is-printing.js'

export interface TableColumn<Row> {
  readonly title: string
  readonly cell: (row: Row) => ReactNode
  /**
   * The column's CSS class: `wide`, `account`, `when`, `number`, etc. See `styles/tables.css`. On a phone, a `secondary` column is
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
  /** The query parameter that holds the sort order. Set it if the page has another sortable table. */
  readonly sortParam?: string
  /** Shows this many rows at a time. Without it, the table grows as the user scrolls, which suits only the last table on a page. */
  readonly pageSize?: number
  /** The number of rows, including those that have not been loaded. */
  readonly total?: number | undefined
  /** A row of totals, which ends every page. It requires `pageSize`. */
  readonly totalRow?: Row | undefined
  /** Returns the values that the search finds besides the row's displayed text. The default is all of the row's values. */
  readonly getSearchText?: (row: Row) => string
  /** The result of `useTableSearch` for `rows`, on a page that needs to know the matches. It replaces `getSearchText`. */
  readonly search?: TableSearch<Row>
  /** Says what the search covers, or where else to look, if it finds no row. */
  readonly searchHint?: string
  /** Whether the page offers the list as a file, which the search does not limit. */
  readonly hasDownload?: boolean
  /** Whether the page has its own search box, in which case the table does not add one. */
  readonly hasExternalSearch?: boolean
}

/** Tables with at least this many rows get a search box, because the browser's Find command sees only rendered rows. */
const minRowsForSearch = 31

/** Tables with at most this many rows render all of them. */
const maxRowsWithoutVirtualization = 30

/** A table that can display any number of rows, either in pages or as one virtualized list. */
export const Table = <Row,>(props: TableProps<Row>) => {
  const { label, rows: allRows, getSearchText, hasExternalSearch, hasDownload, hasMore, onEnd, pageSize, emptyText, emptyIcon } = props
  const texts = useUiStrings()
  const ownSearch = useTableSearch(allRows, getSearchText)
  const search = props.search ?? ownSearch
  const rows = search.matches
  const searchText = search.text.trim()
  // A search stays in effect when the list shrinks, so that hidden rows do not reappear just before an action on all rows.
  const hasSearch = !hasExternalSearch && (allRows.length >= minRowsForSearch || search.text !== '')
  if (emptyText && allRows.length === 0) {
    return <EmptyState title={emptyText} icon={emptyIcon} />
  }
  return (
    <>
      {hasMore && (
        <p className="print-only unsure">
          {texts.printIncomplete(allRows.length)} {onEnd && texts.printIncompleteHint}
        </p>
      )}
      {hasSearch && (
        <TableSearchBox
          tableLabel={label}
          search={search}
          partialRowCount={hasMore ? allRows.length : undefined}
          hasDownload={hasDownload}
        />
      )}
      {search.shownTexts.unreadRows.length > 0 && <ShownTextReader shownTexts={search.shownTexts} columns={props.columns} />}
      {pageSize === undefined ? (
        <VirtualTable {...props} rows={rows} />
      ) : (
        <TableWithPager {...props} rows={rows} pageSize={pageSize} searchText={searchText} />
      )}
      {searchText && !hasMore && rows.length === 0 && (
        <EmptyState title={texts.noMatchingRows(searchText)}>{props.searchHint ?? texts.searchedValues}</EmptyState>
      )}
    </>
  )
}

/** A table for a paginated query. It loads the next page when the last rows come into view. */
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
  const { columns, rows, keyOf, onEnd, rowHeight = 37 } = props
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

  return (
    <TableFrame {...props} rowCount={rows.length}>
      <tbody ref={body}>
        <SpacerRow columns={columns.length} height={rendersAll ? 0 : (visibleRows[0]?.start ?? scrollMargin) - scrollMargin} />
        {renderedRows.map(({ index, key }) => (
          <TableRow key={key} columns={columns} row={rows[index]!} index={index} ref={virtualizer.measureElement} />
        ))}
        <SpacerRow columns={columns.length} height={last && !rendersAll ? virtualizer.getTotalSize() + scrollMargin - last.end : 0} />
      </tbody>
    </TableFrame>
  )
}

/** Renders one page of rows. When the page is printed, all loaded rows are rendered. */
const TableWithPager = <Row,>(props: TableProps<Row> & { readonly pageSize: number; readonly searchText: string }) => {
  const { columns, rows, keyOf, hasMore, onEnd, searchText } = props
  const texts = useUiStrings().paging
  const isPrinting = useIsPrinting()
  const body = useRef<HTMLTableSectionElement>(null)
  // A row takes several lines on a phone.
  const [pageSize] = useState(() => (matchMedia('(width < 48rem)').matches ? Math.ceil(props.pageSize / 2) : props.pageSize))
  // Return to the first page when the filters, the order, or the search text change.
  const listKey = `${useLocation().searchStr} ${searchText}`
  const [selection, setSelection] = useState({ listKey, page: 0 })
  const lastPage = Math.max(0, Math.ceil(rows.length / pageSize) - 1)
  const page = Math.min(selection.listKey === listKey ? selection.page : 0, lastPage)
  const needsMoreRows = page >= lastPage - 1
  useEffect(() => {
    if (needsMoreRows) {
      onEnd?.()
    }
  }, [needsMoreRows, onEnd])
  const showPage = (newPage: number) => {
    setSelection({ listKey, page: newPage })
    body.current?.firstElementChild?.scrollIntoView({ block: 'nearest' })
  }

  const start = isPrinting ? 0 : page * pageSize
  const pageRows = isPrinting ? rows : rows.slice(start, start + pageSize)
  // The totals describe all rows, not the matches of a search.
  const [total, totalRow] = searchText ? [] : [props.total, props.totalRow]
  return (
    <>
      <TableFrame {...props} rowCount={rows.length + (totalRow ? 1 : 0)}>
        <tbody ref={body} className={totalRow ? 'with-total' : undefined}>
          {pageRows.map((row, index) => (
            <TableRow key={keyOf(row)} columns={columns} row={row} index={start + index} />
          ))}
          {totalRow && <TableRow columns={columns} row={totalRow} index={rows.length} />}
        </tbody>
      </TableFrame>
      {lastPage > 0 && (
        <p className="apart quiet small">
          <span aria-live="polite">{texts.range(start + 1, start + pageRows.length, hasMore ? total : rows.length)}</span>
          <span className="stepper">
            <Button icon={ChevronLeft} aria-label={texts.previous} disabled={page === 0} onClick={() => showPage(page - 1)} />
            <Button icon={ChevronRight} aria-label={texts.next} disabled={page === lastPage} onClick={() => showPage(page + 1)} />
          </span>
        </p>
      )}
    </>
  )
}

interface TableFrameProps<Row> extends Pick<TableProps<Row>, 'label' | 'columns' | 'sort' | 'sortParam'> {
  readonly rowCount: number
  readonly children: ReactNode
}

const TableFrame = <Row,>({ label, columns, sort, sortParam = 'sort', rowCount, children }: TableFrameProps<Row>) => (
  <table aria-label={label} aria-rowcount={rowCount + 1}>
    <thead>
      <tr>
        {columns.map((column) =>
          column.sort ? (
            <SortableHeader key={column.title} {...column} sort={column.sort} defaultSort={sort} sortParam={sortParam} />
          ) : (
            <th key={column.title} scope="col" className={column.className}>
              <span className={column.className === 'check' ? 'visually-hidden' : undefined}>{column.title}</span>
            </th>
          ),
        )}
      </tr>
    </thead>
    {children}
  </table>
)

interface TableRowProps<Row> extends Pick<TableProps<Row>, 'columns'> {
  readonly row: Row
  readonly index: number
  readonly ref?: Ref<HTMLTableRowElement>
}

const TableRow = <Row,>({ columns, row, index, ref }: TableRowProps<Row>) => (
  <tr data-index={index} aria-rowindex={index + 2} ref={ref}>
    {columns.map(({ title, cell, className }) => (
      <td key={title} className={className} data-title={title}>
        {cell(row)}
      </td>
    ))}
  </tr>
)

interface SortableHeaderProps extends Pick<TableColumn<never>, 'title' | 'className'> {
  readonly sort: string
  readonly defaultSort: string | undefined
  readonly sortParam: string
}

const sortIcons = { ascending: ArrowUp, descending: ArrowDown, none: ChevronsUpDown }

const reverseSort = (sort: string): string => (sort.startsWith('-') ? sort.slice(1) : `-${sort}`)

/** A column header that sorts the table. The sort order is kept in the URL. */
const SortableHeader = ({ title, className, sort, defaultSort, sortParam }: SortableHeaderProps) => {
  const [search, setFilters] = useFilters()
  const current = search[sortParam] ?? defaultSort
  const isSorted = current === sort || current === reverseSort(sort)
  const direction = current?.startsWith('-') ? 'descending' : 'ascending'
  const order = isSorted ? direction : 'none'
  return (
    <th scope="col" className={className} aria-sort={order}>
      <Button
        kind="plain"
        icon={sortIcons[order]}
        label={title}
        onClick={() => setFilters({ ...search, [sortParam]: current === sort ? reverseSort(sort) : sort })}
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
