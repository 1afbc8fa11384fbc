import { Link } from '@tanstack/react-router'
import { useCoverageGaps, type CoverageGap } from '../api/coverage.js'
import { Duration } from '../components/duration.js'
import { useFilters } from '../components/filters.js'
import { Page, QueryResult } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

/** Lists the coverage gaps of the period in the URL, newest first. */
export const CoveragePage = () => {
  const { coverage: texts, trail, room } = useUiStrings()
  const [{ from, to, at }] = useFilters()
  const { query, gaps } = useCoverageGaps({ from, to, at })
  const columns: readonly TableColumn<CoverageGap>[] = [
    { title: room.cause, cell: (gap) => getFieldLabel(texts.causes, gap.cause) },
    { title: trail.start, className: 'when', cell: (gap) => <Time at={gap.from} /> },
    { title: trail.end, className: 'when', cell: (gap) => (gap.to ? <Time at={gap.to} /> : trail.ongoing) },
    {
      title: texts.length,
      className: 'number time',
      cell: (gap) => gap.to && <Duration seconds={Math.ceil((Date.parse(gap.to) - Date.parse(gap.from)) / 1000)} />,
    },
  ]
  const allTimeLink = (
    <Link className="button" to="/coverage">
      {texts.showAllTime}
    </Link>
  )
  return (
    <Page title={texts.title} description={texts.description} actions={(from ?? to) && allTimeLink}>
      <QueryResult query={query}>
        {() => (
          <Table
            label={texts.title}
            columns={columns}
            rows={gaps.toReversed()}
            keyOf={(gap) => `${gap.from} ${gap.cause}`}
            emptyText={texts.empty}
          />
        )}
      </QueryResult>
    </Page>
  )
}
