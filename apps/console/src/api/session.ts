import { useQueryClient } from '@tanstack/react-query'
import { useEffect } from 'react'
import { api, client } from './client.js'
import type { paths } from './schema.js'

export type Scope = 'rooms:read' | 'rooms:command' | 'events:read' | 'audit:read' | 'admin'

export type Session = paths['/session']['get']['responses'][200]['content']['application/json']

/** Who is signed in, and to what. */
export const useSession = () => api.useQuery('get', '/session', {}, { staleTime: 60_000, refetchInterval: 60_000 })

/** @returns whether the session's credential has a scope; what it lacks is not shown */
export const useCan = (): ((scope: Scope) => boolean) => {
  const scopes = useSession().data?.user?.scopes ?? []
  return (scope) => scopes.includes(scope)
}

/** The link that `npm start` prints has the key behind the `#`, which no server sees. It leaves the address before anything else is done. */
let keyInAddress = /^#key=(.+)$/.exec(location.hash)?.[1]
if (keyInAddress) {
  history.replaceState(history.state, '', location.pathname + location.search)
}

/** Signs in with a key; by that link, once, without being asked. */
export const useSignIn = () => {
  const queryClient = useQueryClient()
  const signIn = api.useMutation('post', '/session', {
    onSuccess: (session) => {
      // What somebody else had read before is not for this viewer.
      queryClient.removeQueries({ type: 'inactive' })
      queryClient.setQueryData(['get', '/session', {}], session)
    },
  })
  const { mutate } = signIn
  useEffect(() => {
    if (keyInAddress) {
      mutate({ body: { apiKey: decodeURIComponent(keyInAddress) } })
    }
    // Who signs out stays signed out.
    keyInAddress = undefined
  }, [mutate])
  return signIn
}

export const useSignOut = () => {
  const queryClient = useQueryClient()
  return async () => {
    await client.DELETE('/session')
    await queryClient.resetQueries({ queryKey: ['get', '/session'] })
  }
}
