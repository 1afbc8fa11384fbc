import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { useCoverageGaps, type CoverageGap } from '../api/coverage.js'
import { useHasScope } from '../api/session.js'
import { AuditLayout } from './audit-layout.js'
import { Duration } from '../components/duration.js'
import { useFilters } from '../components/filters.js'
import { Badge } from '../components/inline.js'
import { Button, Page, QueryResult, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { toSearchText, useTableSearch } from '../components/table-search.js'
import { GapSteps } from '../coverage/gap-steps.js'
import { Time, usePageStrings, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { roomPageTexts } from '../texts/room-page.js'
import { findSpanOfGaps, ResolveDialog } from './resolve-dialog.js'

/** The page is an audit tab for a user who has those tabs. Any reader of rooms can open it too. */
export const CoveragePage = () =>
  useHasScope()('audit:read') ? (
    <AuditLayout>
      <CoverageGaps frame={Section} />
    </AuditLayout>
  ) : (
    <CoverageGaps frame={Page} />
  )

/** A resolution covers a period, so it also resolves any other gap within the span of the chosen gaps. */
const spansAnyOf = (chosenGaps: readonly CoverageGap[], otherGaps: readonly CoverageGap[]): boolean => {
  const { from, to } = findSpanOfGaps(chosenGaps)
  return otherGaps.some((gap) => from <= gap.from && gap.to! <= to)
}

/** Lists the coverage gaps of the period in the URL, newest first. An administrator can resolve those that have ended. */
const CoverageGaps = ({ frame: Frame }: { readonly frame: typeof Page }) => {
  const room = usePageStrings(roomPageTexts)
  const { coverage: texts, trail } = useUiStrings()
  const [{ from, to, at }] = useFilters()
  const { query, gaps } = useCoverageGaps({ from, to, at })
  const canResolve = useHasScope()('admin')
  const [gapsToResolve, setGapsToResolve] = useState<readonly CoverageGap[]>()
  const resolvableGaps = canResolve ? gaps.filter((gap) => gap.to !== null && !gap.resolution) : []
  const lastGap = resolvableGaps.at(-1)
  const rows = gaps.toReversed()
  const search = useTableSearch(rows, (gap) => toSearchText([gap, getFieldLabel(texts.causes, gap.cause)]))
  const listedGaps = resolvableGaps.filter((gap) => search.matches.includes(gap))
  const hiddenGaps = resolvableGaps.filter((gap) => !search.matches.includes(gap))
  const canResolveAll = listedGaps.length > 1 && !spansAnyOf(listedGaps, hiddenGaps)
  const columns: readonly TableColumn<CoverageGap>[] = [
    {
      title: room.cause,
      cell: ({ cause, reason }) => (
        <>
          {getFieldLabel(texts.causes, cause)}
          {reason && <bdi className="line quiet">{reason}</bdi>}
        </>
      ),
    },
    { title: trail.start, className: 'when', cell: (gap) => <Time at={gap.from} /> },
    { title: trail.end, className: 'when', cell: (gap) => (gap.to ? <Time at={gap.to} /> : trail.ongoing) },
    {
      title: texts.length,
      className: 'number time',
      cell: (gap) => gap.to && <Duration seconds={Math.ceil((Date.parse(gap.to) - Date.parse(gap.from)) / 1000)} />,
    },
    {
      title: texts.resolution,
      cell: (gap) =>
        gap.resolution ? (
          <Resolution resolution={gap.resolution} />
        ) : (
          resolvableGaps.includes(gap) && <Button label={texts.resolve} onClick={() => setGapsToResolve([gap])} />
        ),
    },
  ]
  const allTimeLink = (
    <Link className="button" to="/coverage">
      {texts.showAllTime}
    </Link>
  )
  return (
    <Frame
      title={texts.title}
      description={texts.description}
      actions={
        <>
          {(from ?? to) && allTimeLink}
          {canResolveAll && <Button label={texts.resolveAll(listedGaps.length)} onClick={() => setGapsToResolve(listedGaps)} />}
        </>
      }
    >
      {lastGap && <GapSteps from={lastGap.from} to={lastGap.to!} />}
      <QueryResult query={query}>
        {() => (
          <Table
            label={texts.title}
            columns={columns}
            rows={rows}
            search={search}
            keyOf={(gap) => `${gap.from} ${gap.cause}`}
            emptyText={texts.empty}
          />
        )}
      </QueryResult>
      {gapsToResolve && <ResolveDialog gaps={gapsToResolve} onClose={() => setGapsToResolve(undefined)} />}
    </Frame>
  )
}

const Resolution = ({ resolution: { at, by, reason } }: { readonly resolution: NonNullable<CoverageGap['resolution']> }) => (
  <>
    <Badge tone="good">{useUiStrings().coverage.resolved}</Badge>
    <span className="line quiet">
      <bdi>{by?.name ?? by?.id}</bdi> <Time at={at} />
    </span>
    <bdi className="line">{reason}</bdi>
  </>
)
