import { useMemo, useState } from 'react'
import { foldText } from '#formats'
import { useUiStrings } from '../preferences/preferences.js'
import { useShownTexts, type ShownTexts } from './shown-texts.js'

/** The state of a table's search box. */
export interface TableSearch<Row> {
  readonly text: string
  readonly setText: (text: string) => void
  /** The rows that contain every word of the text. */
  readonly matches: readonly Row[]
  /** Only `Table` can fill these in, because it has the cells. */
  readonly shownTexts: ShownTexts<Row>
}

/** Joins all values nested in an object or array into one string, leaving out the keys. */
export const toSearchText = (value: unknown): string =>
  typeof value === 'object' && value !== null ? Object.values(value).map(toSearchText).join(' ') : String(value ?? '')

/**
 * Searches the values and the displayed text of a table's rows. `Table` does this by itself. A page that has an action on several rows calls
 * this hook instead and passes the result to `Table`, so that the action can leave out the rows that the search hides.
 */
export const useTableSearch = <Row,>(rows: readonly Row[], getSearchText: (row: Row) => string = toSearchText): TableSearch<Row> => {
  const [text, setText] = useState('')
  const shownTexts = useShownTexts(rows, text.trim() !== '')
  const matches = useMemo(() => {
    const words = foldText(text).split(/\s+/).filter(Boolean)
    if (words.length === 0) {
      return rows
    }
    return rows.filter((row, index) => {
      const rowText = foldText(`${getSearchText(row)} ${shownTexts.texts[index] ?? ''}`)
      return words.every((word) => rowText.includes(word))
    })
  }, [rows, getSearchText, shownTexts, text])
  return { text, setText, matches, shownTexts }
}

interface TableSearchBoxProps {
  readonly tableLabel: string
  readonly search: Omit<TableSearch<unknown>, 'shownTexts'>
  /** The number of loaded rows, if the list has more. */
  readonly partialRowCount: number | undefined
  readonly hasDownload: boolean | undefined
}

/** A table's search box, with the number of matches and the limits of the search. */
export const TableSearchBox = ({ tableLabel, search: { text, setText, matches }, partialRowCount, hasDownload }: TableSearchBoxProps) => {
  const texts = useUiStrings()
  const words = text.trim()
  const summary = partialRowCount === undefined ? texts.rowCount(matches.length) : texts.partialMatches(matches.length, partialRowCount)
  return (
    <>
      <p className="table-tools quiet">
        <input
          className="table-search"
          type="search"
          aria-label={texts.searchTable(tableLabel)}
          placeholder={texts.searchRows}
          value={text}
          onChange={({ target }) => setText(target.value)}
        />
        {words && <span aria-live="polite">{summary}</span>}
      </p>
      {words && <p className="print-only unsure">{texts.printSearch(words)}</p>}
      {words && hasDownload && <p className="screen-only quiet small">{texts.downloadIgnoresSearch}</p>}
    </>
  )
}
