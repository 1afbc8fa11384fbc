import { api } from '../api/client.js'
import { flattenPages, paginationOptions, useLoadEveryPage, useLoadMore } from '../api/pagination.js'
import { QueryResult, Section } from '../components/page.js'
import { OperationsTable } from '../operations/operations.js'
import { useUiStrings } from '../preferences/preferences.js'
import type { ScopedListProps } from './section-types.js'

/** Lists one room's operations and their outcomes. */
export const RoomOperations = ({ roomId, scope, description }: { readonly roomId: string } & ScopedListProps) => {
  const { layout, operations: texts } = useUiStrings()
  const params = { path: { roomId }, query: scope && { since: scope.range.from, limit: 500 } }
  const query = api.useInfiniteQuery('get', '/v1/rooms/{roomId}/operations', { params }, paginationOptions)
  const loadMore = useLoadMore(query)
  // The operations of later broadcasts come first.
  const isSearching = scope !== undefined && query.hasNextPage
  useLoadEveryPage({ ...query, hasNextPage: isSearching })
  return (
    <Section title={layout.operations} description={description}>
      <QueryResult query={isSearching ? { ...query, data: undefined } : query}>
        {(data) => (
          <OperationsTable
            operations={scope ? flattenPages(data).filter(scope.includesOperation) : flattenPages(data)}
            pageSize={5}
            emptyText={scope ? texts.emptyForBroadcast : texts.emptyForRoom}
            onEnd={loadMore}
            hasMore={query.hasNextPage}
          />
        )}
      </QueryResult>
    </Section>
  )
}
