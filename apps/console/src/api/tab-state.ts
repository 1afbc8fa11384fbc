import { skipToken, useQuery, useQueryClient } from '@tanstack/react-query'

/** Like `useState`, but the value survives navigation, until the page is reloaded or someone signs in. */
export const useTabState = <Value extends object>(name: string, initial: Value) => {
  const queryClient = useQueryClient()
  const queryKey = ['tab state', name]
  const { data = initial } = useQuery<Value>({ queryKey, queryFn: skipToken, gcTime: Infinity, meta: { skipsNotices: true } })
  const update = (change: (previous: Value) => Value): void => {
    queryClient.setQueryData<Value>(queryKey, (previous) => change(previous ?? initial))
  }
  return [data, update] as const
}
