import { Link } from '@tanstack/react-router'
import { api, serviceUrl } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadEveryPage } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { RoomLink } from '../components/inline.js'
import { CodeBlock, QueryResult, Section } from '../components/page.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

interface PeriodProps {
  readonly from: string
  readonly to: string
}

const maxShownBroadcasts = 20
const importCommand = `npx room-ledger import callbacks.ndjson --service '${serviceUrl('')}' --key-file admin.key`

/** Leads an operator through a gap that has ended. */
export const GapSteps = ({ from, to, linksToCoverage }: PeriodProps & { readonly linksToCoverage?: boolean }) => {
  const { steps: texts, pastGap, viewGaps } = useUiStrings().coverage
  const formatTime = useTimeFormat()
  return (
    <Section
      title={texts.title}
      description={pastGap(formatTime(from), formatTime(to))}
      actions={linksToCoverage && <Link to="/coverage">{viewGaps}</Link>}
      isCard
    >
      <h3>{texts.findingsTitle}</h3>
      <GapFindings from={from} to={to} />
      <h3>{texts.importTitle}</h3>
      <p>{texts.importDetail}</p>
      <CodeBlock>{importCommand}</CodeBlock>
      <h3>{texts.decideTitle}</h3>
      <p>{texts.decideDetail}</p>
    </Section>
  )
}

/** Lists the broadcasts of a period whose start, end, or owner change is known only from a check. */
export const GapFindings = ({ from, to }: PeriodProps) => {
  const texts = useUiStrings().coverage.steps
  const enabled = useHasScope()('rooms:read')
  const init = { params: { query: { from, to, limit: 500 } } }
  const query = api.useInfiniteQuery('get', '/v1/broadcasts', init, { ...paginationOptions, enabled, refetchInterval: 15_000 })
  useLoadEveryPage(query)
  return (
    <>
      {enabled && (
        <QueryResult query={{ ...query, data: query.hasNextPage ? undefined : query.data }}>
          {(data) => {
            const uncertain = flattenPages(data).filter((broadcast) => broadcast.uncertain)
            return (
              <p className="row">
                {uncertain.length > 0 ? texts.found(uncertain.length) : texts.foundNone}
                {uncertain.slice(0, maxShownBroadcasts).map(({ roomId, life }) => (
                  <RoomLink key={`${roomId} ${life}`} roomId={roomId} life={life} />
                ))}
                {uncertain.length > maxShownBroadcasts && '…'}
              </p>
            )
          }}
        </QueryResult>
      )}
      <p className="unsure">{texts.invisible}</p>
    </>
  )
}
