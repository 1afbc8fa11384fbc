import { useQueryClient } from '@tanstack/react-query'
import { createContext, use, useEffect } from 'react'
import type { OperationResult } from '#client'
import { api } from './client.js'

export type Scope = 'rooms:read' | 'rooms:command' | 'events:read' | 'audit:read' | 'audit:hold' | 'admin'

export type Session = OperationResult<'getSession'>

/** Fetches the signed-in user and the service's sign-in options. */
export const useSessionQuery = (intervalMs = 60_000) =>
  api.useQuery('get', '/session', {}, { staleTime: intervalMs, refetchInterval: intervalMs })

export const SessionContext = createContext<Session | undefined>(undefined)

/** Returns the session that the page is rendered for. It outlasts the real session while the page has input that would be lost. */
export const useSession = (): Session | undefined => use(SessionContext)

/** Returns a function that checks whether the user has a scope. The console hides anything that the user's scopes do not allow. */
export const useHasScope = (): ((scope: Scope) => boolean) => {
  const scopes = useSession()?.user?.scopes ?? []
  return (scope) => scopes.includes(scope)
}

/**
 * The sign-in link that `npm start` prints carries the API key in the URL fragment, which browsers never send to a server. The
 * key is removed from the URL before anything else runs.
 */
let keyFromLink = /^#key=(.+)$/.exec(location.hash)?.[1]
if (keyFromLink) {
  history.replaceState(history.state, '', location.pathname + location.search)
}

/** The key counts only for the page's first view, so that it cannot sign a user in after they have signed out. */
export const discardKeyFromLink = (): void => {
  keyFromLink = undefined
}

/** Returns the mutation that signs in with an API key. If the page was opened from a sign-in link, it runs once automatically. */
export const useSignIn = () => {
  const queryClient = useQueryClient()
  const signIn = api.useMutation('post', '/session', {
    onSuccess: (session) => {
      // Drop cached responses, which may belong to a previous user.
      queryClient.removeQueries({ type: 'inactive' })
      queryClient.setQueryData(['get', '/session', {}], session)
    },
  })
  const { mutate } = signIn
  useEffect(() => {
    if (keyFromLink) {
      mutate({ body: { apiKey: decodeURIComponent(keyFromLink) } })
    }
    discardKeyFromLink()
  }, [mutate])
  return signIn
}

export const useSignOut = () => {
  const queryClient = useQueryClient()
  return api.useMutation('delete', '/session', { onSuccess: () => queryClient.resetQueries({ queryKey: ['get', '/session'] }) })
}
