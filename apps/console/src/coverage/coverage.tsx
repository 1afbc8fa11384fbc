import { Link } from '@tanstack/react-router'
import { useState } from 'react'
import { useCoverageGaps, type CoverageGap } from '../api/coverage.js'
import { useHasScope } from '../api/session.js'
import { AuditLayout } from '../audit/audit-layout.js'
import { Duration } from '../components/duration.js'
import { useFilters } from '../components/filters.js'
import { Badge } from '../components/inline.js'
import { Button, Page, QueryResult, Section } from '../components/page.js'
import { Table, type TableColumn } from '../components/table.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { ResolveDialog } from './resolve-dialog.js'

/** The page is an audit tab for a user who has those tabs. Any reader of rooms can open it too. */
export const CoveragePage = () =>
  useHasScope()('audit:read') ? (
    <AuditLayout>
      <CoverageGaps frame={Section} />
    </AuditLayout>
  ) : (
    <CoverageGaps frame={Page} />
  )

/** Lists the coverage gaps of the period in the URL, newest first. An administrator can resolve those that have ended. */
const CoverageGaps = ({ frame: Frame }: { readonly frame: typeof Page }) => {
  const { coverage: texts, trail, room } = useUiStrings()
  const [{ from, to, at }] = useFilters()
  const { query, gaps } = useCoverageGaps({ from, to, at })
  const canResolve = useHasScope()('admin')
  const [gapsToResolve, setGapsToResolve] = useState<readonly CoverageGap[]>()
  const resolvableGaps = canResolve ? gaps.filter((gap) => gap.to !== null && !gap.resolution) : []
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
          {resolvableGaps.length > 1 && (
            <Button label={texts.resolveAll(resolvableGaps.length)} onClick={() => setGapsToResolve(resolvableGaps)} />
          )}
        </>
      }
    >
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
