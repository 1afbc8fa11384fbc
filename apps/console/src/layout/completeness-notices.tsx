import { notifyManager, type Query } from '@tanstack/react-query'
import { useEffect, useSyncExternalStore } from 'react'
import { queryClient, toProblem } from '../api/client.js'
import { findExpiredBefore, hasIndexLag } from '../api/completeness.js'
import { Button, Notice } from '../components/page.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'

const retryIntervalMs = 3_000

const subscribe = (onChange: () => void) => queryClient.getQueryCache().subscribe(notifyManager.batchCalls(onChange))

/** Returns the queries of the current page. A query that handles the marks itself, such as that of the search box, sets `skipsNotices`. */
const listPageQueries = (): readonly Query[] =>
  queryClient.getQueryCache().findAll({ type: 'active', predicate: ({ meta }) => !meta?.['skipsNotices'] })

const isIncomplete = ({ state }: Query): boolean => hasIndexLag(state.data)
const isPageIncomplete = (): boolean => listPageQueries().some(isIncomplete)
const findCutoff = (): string | undefined =>
  listPageQueries()
    .map(({ state }) => findExpiredBefore(state.data ?? toProblem(state.error)))
    .find(Boolean)

/** The access log records audit requests as the user's own, so only the user repeats them. */
const needsAutomaticRetry = (query: Query): boolean => isIncomplete(query) && !String(query.queryKey[1]).startsWith('/v1/audit/')

const refetch = (predicate: (query: Query) => boolean): void =>
  void queryClient.refetchQueries({ type: 'active', predicate }, { cancelRefetch: false })

/** Warns if any response on the page is incomplete. It observes the query cache, so a page needs no code of its own for this. */
export const CompletenessNotices = () => {
  const { completeness: texts, states } = useUiStrings()
  const formatTime = useTimeFormat()
  const isIndexBehind = useSyncExternalStore(subscribe, isPageIncomplete)
  const cutoff = useSyncExternalStore(subscribe, findCutoff)
  useEffect(() => {
    const timer = setInterval(() => refetch(needsAutomaticRetry), retryIntervalMs)
    return () => clearInterval(timer)
  }, [])
  return (
    <>
      {isIndexBehind && (
        <Notice role="alert" tone="warn" title={texts.indexBehind}>
          {texts.indexBehindDetail}
          <Button label={states.retry} onClick={() => refetch(isIncomplete)} />
        </Notice>
      )}
      {cutoff && <Notice title={texts.expired(formatTime(cutoff))} />}
    </>
  )
}
