import { notifyManager, type Query } from '@tanstack/react-query'
import { useEffect, useSyncExternalStore } from 'react'
import { isNotCaughtUp, isStoreUnavailable, queryClient, toProblem } from '../api/client.js'
import { countInboxBacklog, findExpiredBefore, hasIndexLag } from '../api/completeness.js'
import { Button, Notice, TextLines } from '../components/page.js'
import { OutageBanner } from '../coverage/outage-banner.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

const retryIntervalMs = 3_000

const subscribe = (onChange: () => void) => queryClient.getQueryCache().subscribe(notifyManager.batchCalls(onChange))

/** Returns the queries of the current page. A query that handles the marks itself, such as that of the search box, sets `skipsNotices`. */
const listPageQueries = (): readonly Query[] =>
  queryClient.getQueryCache().findAll({ type: 'active', predicate: ({ meta }) => !meta?.['skipsNotices'] })

const getResponse = ({ state }: Query): unknown => state.data ?? toProblem(state.error)
const isIndexBehind = ({ state }: Query): boolean => hasIndexLag(state.data) || isNotCaughtUp(state.fetchFailureReason)
const lacksStore = ({ state }: Query): boolean => isStoreUnavailable(state.fetchFailureReason ?? state.error)
/** Unlike expiry, these reasons pass, so the query is worth repeating. */
const isIncomplete = (query: Query): boolean => isIndexBehind(query) || lacksStore(query) || countInboxBacklog(getResponse(query)) > 0

const isPageWithoutStore = (): boolean => listPageQueries().some(lacksStore)
/** A list also reports a lag in the first seconds of a store outage, and that response stays in the cache. */
const isPageBehind = (): boolean => !isPageWithoutStore() && listPageQueries().some(isIndexBehind)
const findBacklog = (): number => Math.max(0, ...listPageQueries().map(getResponse).map(countInboxBacklog))
const findCutoff = (): string | undefined => listPageQueries().map(getResponse).map(findExpiredBefore).find(Boolean)

/** The access log records audit requests as the user's own, so only the user repeats them. */
const needsAutomaticRetry = (query: Query): boolean => isIncomplete(query) && !String(query.queryKey[1]).startsWith('/v1/audit/')

const refetch = (predicate: (query: Query) => boolean): void =>
  void queryClient.refetchQueries({ type: 'active', predicate }, { cancelRefetch: false })

/** Says in one notice why the page may be incomplete. It observes the query cache, so a page needs no code of its own for this. */
export const CompletenessNotices = () => {
  const { completeness: texts, states } = useUiStrings()
  const formatTime = useTimeFormat()
  const isStoreDown = useSyncExternalStore(subscribe, isPageWithoutStore)
  const isBehind = useSyncExternalStore(subscribe, isPageBehind)
  const backlog = useSyncExternalStore(subscribe, findBacklog)
  const cutoff = useSyncExternalStore(subscribe, findCutoff)
  useEffect(() => {
    const timer = setInterval(() => refetch(needsAutomaticRetry), retryIntervalMs)
    return () => clearInterval(timer)
  }, [])
  const reasons = [
    isBehind && texts.indexBehindDetail,
    backlog > 0 && texts.backlog(backlog),
    cutoff !== undefined && texts.expired(formatTime(cutoff)),
  ].filter((reason) => reason !== false)
  return (
    <>
      <OutageBanner />
      {isStoreDown && (
        <Notice tone="bad" title={texts.storeDown}>
          <TextLines lines={[texts.storeDownDetail]} />
        </Notice>
      )}
      {reasons.length > 0 && (
        <Notice {...(isBehind && { role: 'alert' })} tone="info" title={isBehind ? texts.indexBehind : texts.title}>
          <TextLines lines={reasons} />
          {(isBehind || backlog > 0) && <Button label={states.retry} onClick={() => refetch(isIncomplete)} />}
        </Notice>
      )}
    </>
  )
}
