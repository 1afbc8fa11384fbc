import { Link, type LinkProps } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { useHasScope } from '../api/session.js'
import { listPageScopes } from '../api/page-scopes.js'

interface PageLinkProps extends Pick<LinkProps, 'to' | 'params' | 'search'> {
  readonly title?: string
  readonly children: ReactNode
}

/** A link to a page of the console, or plain text if the user's scopes do not open that page. */
export const PageLink = ({ children, title, ...link }: PageLinkProps) => {
  const canOpen = listPageScopes(link.to!).some(useHasScope())
  return canOpen ? (
    <Link {...link} title={title}>
      {children}
    </Link>
  ) : (
    <span className="unlinked" title={title}>
      {children}
    </span>
  )
}
