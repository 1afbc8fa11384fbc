/** Finds the text that a table's rows show by rendering them outside the document, so that a search needs no copy of the cells' wording. */
import { IsRestoringProvider } from '@tanstack/react-query'
import { useLayoutEffect, useMemo, useState, type ReactNode } from 'react'
import { createPortal } from 'react-dom'
import { usePreferences } from '../preferences/preferences.js'

export interface ShownTexts<Row> {
  /** The text of each row, in the order of the rows. It is undefined until `ShownTextReader` has read the row. */
  readonly texts: readonly (string | undefined)[]
  readonly unreadRows: readonly Row[]
  /** Takes the texts of `unreadRows`, in their order. */
  readonly addTexts: (texts: readonly string[]) => void
}

/** Caches the text of each row. The key is the row's content, because a list creates new objects for its rows whenever it grows. */
export const useShownTexts = <Row,>(rows: readonly Row[], isEnabled: boolean): ShownTexts<Row> => {
  const { language, zone } = usePreferences()
  const [cache, setCache] = useState<ReadonlyMap<string, string>>(new Map())
  return useMemo(() => {
    const keys = isEnabled ? rows.map((row) => JSON.stringify([language, zone, row])) : []
    const unreadKeys = keys.filter((key) => !cache.has(key))
    const addTexts = (texts: readonly string[]): void => {
      const added = new Map(unreadKeys.map((key, index) => [key, texts[index]!]))
      setCache(new Map(keys.map((key) => [key, cache.get(key) ?? added.get(key)!])))
    }
    const texts = keys.map((key) => cache.get(key))
    return { texts, unreadRows: texts.flatMap((text, index) => (text === undefined ? [rows[index]!] : [])), addTexts }
  }, [rows, isEnabled, language, zone, cache])
}

/** Times are left out, because a ticket number would match them by chance. */
const readText = (node: Node): string =>
  node.nodeName === 'TIME' ? ' ' : (node.nodeValue ?? Array.from(node.childNodes, readText).join(''))

interface ShownTextReaderProps<Row> {
  readonly shownTexts: ShownTexts<Row>
  readonly columns: readonly { readonly cell: (row: Row) => ReactNode }[]
}

/** Renders the unread rows once, and reads their text before the browser paints. */
export const ShownTextReader = <Row,>({ shownTexts: { unreadRows, addTexts }, columns }: ShownTextReaderProps<Row>) => {
  const [container] = useState(() => document.createElement('div'))
  useLayoutEffect(() => addTexts(Array.from(container.children, readText)), [addTexts, container])
  return createPortal(
    // In this mode, a cell's query returns its cached data, instead of sending a request for every row.
    <IsRestoringProvider value>
      {unreadRows.map((row, rowIndex) => (
        <div key={rowIndex}>
          {columns.map(({ cell }, columnIndex) => (
            <div key={columnIndex}>{cell(row)} </div>
          ))}
        </div>
      ))}
    </IsRestoringProvider>,
    container,
  )
}
