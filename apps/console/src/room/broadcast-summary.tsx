import { Printer } from 'lucide-react'
import { findLongestServingOwner, getKnownOwnerPeriods } from '#room'
import { api, withBasePath, type Schemas } from '../api/client.js'
import { keepDataOfSelection } from '../api/pagination.js'
import { useHasScope } from '../api/session.js'
import { EndedBy } from '../broadcasts/ended-by.js'
import { OwnerLink, Quantity } from '../broadcasts/totals.js'
import { Caveat, DescriptionItem } from '../components/inline.js'
import { EmptyState, QueryResult, Section } from '../components/page.js'
import { usePageStrings, useTimeZoneName, useUiStrings } from '../preferences/preferences.js'
import { roomPageTexts } from '../texts/room-page.js'
import type { RoomSectionProps } from './section-types.js'

/** Shows one broadcast's totals, its time on air, its ending, and who got its coins. */
export const BroadcastSummary = ({ roomId, position, life }: RoomSectionProps & { readonly life: number }) => {
  const texts = usePageStrings(roomPageTexts)
  const { auditLinks } = useUiStrings()
  const canAudit = useHasScope()('audit:read')
  const reportQuery = new URLSearchParams({ roomId, life: String(life), zone: useTimeZoneName() })
  const params = { query: { roomId, life, include: 'requester', minPosition: position } as object }
  const query = api.useQuery('get', '/v1/broadcasts', { params }, { ...keepDataOfSelection({ roomId, life }), refetchInterval: 60_000 })
  return (
    <Section
      title={texts.broadcastTotals(life)}
      actions={
        canAudit && (
          <a className="button plain" href={withBasePath(`/v1/audit/report?${reportQuery}`)} target="_blank" rel="noreferrer">
            <Printer />
            {auditLinks.printableReport}
          </a>
        )
      }
    >
      <QueryResult query={query}>
        {({ items: [broadcast] }) =>
          broadcast ? <Figures broadcast={broadcast as Schemas['Broadcast']} /> : <EmptyState title={texts.noBroadcastTotals} />
        }
      </QueryResult>
    </Section>
  )
}

const statisticFields = ['totalViewers', 'totalGiftsSent', 'totalGiftCoins', 'totalLikesReceived'] as const

const Figures = ({ broadcast }: { readonly broadcast: Schemas['Broadcast'] }) => {
  const texts = usePageStrings(roomPageTexts)
  const { broadcasts, onAir, takedowns, coverage, fields } = useUiStrings()
  const { ending, seconds, secondsAtLeast, onAirSeconds, onAirWarnings, statistics, owners, overlapsGap, includesIdleTime } = broadcast
  return (
    <dl className="pairs compact">
      <DescriptionItem
        name={broadcasts.duration}
        marks={overlapsGap && <Caveat text={coverage.overlapsGap} />}
        value={<Quantity value={secondsAtLeast} isLowerBound={seconds === null} isDuration />}
        note={includesIdleTime ? broadcasts.includesIdleTime : undefined}
      />
      <DescriptionItem
        name={onAir.time}
        marks={onAirWarnings.map((warning) => (
          <Caveat key={warning} text={onAir.warnings[warning].detail} />
        ))}
        value={<Quantity value={onAirSeconds} isDuration />}
      />
      <DescriptionItem name={takedowns.endedBy} value={ending ? <EndedBy ending={ending} /> : broadcasts.live} />
      {ending &&
        statisticFields.map((name) => <DescriptionItem key={name} name={fields[name]} value={<Quantity value={statistics?.[name]} />} />)}
      <DescriptionItem
        name={texts.coinsGoTo}
        value={statistics && <OwnerLink account={findLongestServingOwner(getKnownOwnerPeriods(broadcast))} />}
        note={owners.length > 1 ? texts.longestOwner : undefined}
      />
    </dl>
  )
}
