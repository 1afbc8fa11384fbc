import { keepPreviousData } from '@tanstack/react-query'
import { useMemo, type ReactNode } from 'react'
import { api, type Schemas } from '../api/client.js'
import { itemsOf, paged, readAll, useReadOn } from '../api/pages.js'
import { downloadCsv } from '../parts/download.js'
import { Table, type Column } from '../parts/table.js'
import { Button, Loaded, Section } from '../parts/page.js'
import { AccountLink, RoomLink } from '../parts/small.js'
import { usePreferences, useTexts, useZoneName } from '../preferences/preferences.js'
import type { Period } from './period.js'

export type Sum = Schemas['BroadcastSum']

/** Which broadcasts are looked at. */
export interface Selection extends Pick<Period, 'from' | 'to'> {
  readonly owner?: string | undefined
  readonly roomId?: string | undefined
}

/** What the selected broadcasts came to, by owner, room or day of the zone shown. */
export const useSums = (by: 'owner' | 'room' | 'day', { from, to, owner, roomId }: Selection) => {
  const query = { by, from, to, owner, roomId, zone: useZoneName() }
  return api.useInfiniteQuery('get', '/v1/broadcasts/summary', { params: { query } }, { ...paged, placeholderData: keepPreviousData })
}

interface SumsProps {
  readonly by: 'owner' | 'room'
  readonly title: string
  readonly selection: Selection
}

/** What the selected broadcasts came to for each owner or in each room, and together. Nothing where there are none. */
export const Sums = ({ by, title, selection }: SumsProps) => {
  const { fields, rooms, csv } = useTexts()
  const query = useSums(by, selection)
  const readOn = useReadOn(query)
  const save = async () => {
    const all = await readAll(query)
    if (all) {
      saveSums(`${by}s`, all)
    }
  }
  return (
    <Loaded query={query}>
      {(data) =>
        itemsOf(data).length > 0 && (
          <Section title={title} actions={<Button kind="plain" label={csv} onClick={() => void save()} />}>
            <SumsTable
              label={title}
              of={by === 'room' ? rooms.room : fields.owner}
              sums={itemsOf(data)}
              nameOf={(key) => (by === 'room' ? <RoomLink roomId={key!} /> : <Owner account={key} />)}
              isAll={!query.hasNextPage}
              isApart={by === 'room'}
              onEnd={readOn}
            />
          </Section>
        )
      }
    </Loaded>
  )
}

interface SumsTableProps {
  readonly label: string
  /** Title of the first column. */
  readonly of: string
  readonly sums: readonly Sum[]
  readonly nameOf: (key: string | null) => ReactNode
  /** Whether there are no more than these: a total of a part would say nothing. */
  readonly isAll: boolean
  readonly onEnd?: () => void
  /** Whether a broadcast is in one row alone. */
  readonly isApart?: boolean
}

const figures = ['viewers', 'giftsSent', 'giftCoins', 'likes'] as const
const added = ['broadcasts', 'seconds', ...figures, 'withoutStatistics', 'uncertain'] as const

type Row = Sum & { readonly isTotal?: boolean }

const totalOf = (sums: readonly Sum[]): Row => {
  const total = Object.fromEntries(added.map((name) => [name, sums.reduce((sum, each) => sum + each[name], 0)]))
  return { ...sums[0]!, ...total, isTotal: true }
}

/** Whether the vendor had anything to report: of what is still live it says nothing. */
const hasTotals = (sum: Sum): boolean => sum.withoutStatistics > 0 || figures.some((name) => sum[name] > 0)

const keyOf = ({ key, isTotal }: Row): string => (isTotal ? 'total' : `of ${key}`)

/** Sums with their total, each figure such that the column adds up. */
export const SumsTable = ({ label, of, sums, nameOf, isAll, onEnd, isApart }: SumsTableProps) => {
  const { broadcasts: texts, fields } = useTexts()
  const rows = useMemo(() => {
    const seconds = wholeSeconds(sums.map((sum) => sum.seconds))
    const whole = sums.map((sum, index): Row => ({ ...sum, seconds: seconds[index]! }))
    return isAll && whole.length > 1 ? [...whole, totalOf(whole)] : whole
  }, [sums, isAll])
  const longest = Math.max(...sums.map(({ seconds }) => seconds))
  const figure = (title: string, name: (typeof figures)[number]): Column<Row> => ({
    title,
    className: 'number',
    cell: (row) => (hasTotals(row) ? <Figure value={row[name]} isLeast={row.withoutStatistics > 0} /> : <span className="quiet">–</span>),
  })
  const columns: readonly Column<Row>[] = [
    { title: of, cell: ({ key, isTotal }) => (isTotal ? <strong>{texts.total}</strong> : nameOf(key)) },
    {
      title: texts.time,
      className: 'number time',
      cell: ({ seconds, uncertain, isTotal }) => (
        <>
          <Figure value={seconds} isLeast={uncertain > 0} isTime />
          {!isTotal && <span className="share" style={{ width: `${(100 * seconds) / (longest || 1)}%` }} />}
        </>
      ),
    },
    { title: texts.count, className: 'number', cell: ({ broadcasts, isTotal }) => (!isTotal || isApart) && <Figure value={broadcasts} /> },
    figure(fields.totalViewers, 'viewers'),
    figure(fields.totalGiftsSent, 'giftsSent'),
    figure(fields.totalGiftCoins, 'giftCoins'),
    figure(fields.totalLikesReceived, 'likes'),
  ]
  return <Table label={label} columns={columns} rows={rows} keyOf={keyOf} onEnd={onEnd} />
}

/** Figures as the service has them. What is not known is an empty cell. */
export const saveSums = (name: string, sums: readonly Sum[]): void =>
  downloadCsv(`${name}.csv`, ['key', 'broadcasts', 'seconds', ...figures, 'giftSenders', 'withoutStatistics', 'uncertain'], sums)

/** Whole seconds for each, such that they add up to the whole seconds of the sum. */
export const wholeSeconds = (all: readonly number[]): readonly number[] => {
  let sum = 0
  return all.map((seconds) => {
    const before = Math.round(sum)
    sum += seconds
    return Math.round(sum) - before
  })
}

const twoDigits = (value: number): string => String(value).padStart(2, '0')

/** Hours, minutes and seconds, such as `37:05:00`. */
export const clockOf = (seconds: number): string =>
  `${Math.floor(seconds / 3600)}:${twoDigits(Math.floor(seconds / 60) % 60)}:${twoDigits(seconds % 60)}`

interface FigureProps {
  readonly value: number | null | undefined
  /** It may be more: a part of it is not known. */
  readonly isLeast?: boolean
  readonly isTime?: boolean
}

/** A number, or whole seconds. What nobody knows is no 0. */
export const Figure = ({ value, isLeast = false, isTime = false }: FigureProps) => {
  const texts = useTexts().broadcasts
  const { language } = usePreferences()
  if (value === null || value === undefined || (isLeast && value === 0)) {
    return <span className="unsure">{texts.notKnown}</span>
  }
  const text = isTime ? clockOf(value) : value.toLocaleString(language)
  return isLeast ? <span className="unsure">{texts.atLeast(text)}</span> : text
}

export const Owner = ({ account }: { readonly account: string | null }) => {
  const texts = useTexts().broadcasts
  return account === null ? <span className="unsure">{texts.notKnown}</span> : <AccountLink account={account} />
}
