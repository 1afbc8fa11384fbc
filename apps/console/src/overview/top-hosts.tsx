import { api } from '../api/client.js'
import { Quantity } from '../broadcasts/totals.js'
import { AccountWithAvatar } from '../components/inline.js'
import { EmptyState, QueryResult, Section } from '../components/page.js'
import { usePeriod } from '../components/period.js'
import { GapLine } from '../coverage/coverage-lines.js'
import { useUiStrings } from '../preferences/preferences.js'
import { ViewAll } from './stats.js'

const hostCount = 6

/** Ranks the hosts of the last 30 days by gift coins. */
export const TopHosts = () => {
  const { overview: texts, broadcasts } = useUiStrings()
  const { from, end } = usePeriod()
  // One of the rows may hold the broadcasts whose owner is unknown.
  const params = { query: { by: 'owner', from, to: end, sort: '-giftCoins', limit: hostCount + 1 } } as const
  const query = api.useQuery('get', '/v1/broadcasts/summary', { params }, { refetchInterval: 60_000 })
  return (
    <Section
      title={texts.topHosts}
      description={texts.topHostsDetail}
      actions={<ViewAll to="/broadcasts" search={{ totalsSort: '-giftCoins' }} />}
      isCard
    >
      <QueryResult query={query}>
        {({ items }) => {
          const hosts = items.filter(({ key }) => key !== null).slice(0, hostCount)
          if (hosts.length === 0) {
            return <EmptyState title={broadcasts.empty} />
          }
          return (
            <ol className="ranking">
              {hosts.map(({ key, giftCoins, withoutStatistics }) => (
                <li key={key} style={{ backgroundSize: `${(100 * giftCoins) / Math.max(1, hosts[0]!.giftCoins)}% 100%` }}>
                  <AccountWithAvatar account={key} />
                  <Quantity value={giftCoins} isLowerBound={withoutStatistics > 0} />
                </li>
              ))}
            </ol>
          )
        }}
      </QueryResult>
      <GapLine data={query.data} />
    </Section>
  )
}
