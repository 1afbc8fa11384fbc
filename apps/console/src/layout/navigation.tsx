import { Link, useLocation } from '@tanstack/react-router'
import {
  Activity,
  ArrowDownToLine,
  DoorOpen,
  KeyRound,
  LayoutDashboard,
  ListChecks,
  Radio,
  Rss,
  ShieldCheck,
  Webhook,
  type LucideIcon,
} from 'lucide-react'
import { useHasScope } from '../api/session.js'
import { useOpenAnomalyCount } from '../anomalies/open-anomalies.js'
import { useCenteredItem } from '../components/use-centered-item.js'
import { useUiStrings } from '../preferences/preferences.js'
import { listPageScopes } from '../api/page-scopes.js'

const menuPages = [
  { name: 'overview', icon: LayoutDashboard, group: 'rooms' },
  { name: 'rooms', icon: DoorOpen, group: 'rooms' },
  { name: 'broadcasts', icon: Radio, group: 'rooms' },
  { name: 'operations', icon: ListChecks, group: 'rooms' },
  { name: 'callbacks', icon: ArrowDownToLine, group: 'integrations' },
  { name: 'webhooks', icon: Webhook, group: 'integrations' },
  { name: 'feed', icon: Rss, group: 'integrations' },
  { name: 'audit', icon: ShieldCheck, group: 'administration' },
  { name: 'health', icon: Activity, group: 'administration' },
  { name: 'keys', icon: KeyRound, group: 'administration' },
] as const satisfies readonly { name: string; icon: LucideIcon; group: string }[]

/** The menu item to highlight on the detail pages whose paths do not start with the name of a menu page. */
const parentPages: Readonly<Record<string, string>> = { accounts: 'broadcasts', events: 'audit', coverage: 'audit' }

/** Returns the user's menu. For a user who can manage legal holds but not read the audit pages, Audit leads to the holds. */
export const useMenuPages = () => {
  const hasScope = useHasScope()
  return menuPages
    .map((page) => ({ ...page, to: page.name === 'audit' && !hasScope('audit:read') ? '/audit/legal-holds' : `/${page.name}` }) as const)
    .filter(({ to }) => listPageScopes(to).some(hasScope))
}

export const Navigation = () => {
  const texts = useUiStrings().layout
  const hasScope = useHasScope()
  const pages = useMenuPages()
  const section = useLocation().pathname.split('/')[1]!
  const currentPage = parentPages[section] ?? section
  const list = useCenteredItem(`[data-page="${CSS.escape(currentPage)}"]`)
  return (
    <nav aria-label={texts.mainMenu}>
      <ul ref={list}>
        {pages.map(({ name, icon: Icon, group, to }, index) => (
          <li key={name} data-page={name} className={group === pages[index - 1]?.group ? undefined : 'starts-group'}>
            {/* Preload each page's code, so that it still opens while the service is down or after a deployment replaces the files. */}
            <Link to={to} className={name === currentPage ? 'page-link current' : 'page-link'} preload="render">
              <Icon />
              {texts[name]}
            </Link>
            {name === 'audit' && hasScope('audit:read') && <AnomalyBadge />}
          </li>
        ))}
      </ul>
    </nav>
  )
}

/** Shows the number of anomalies that need a review, and links to them. */
const AnomalyBadge = () => {
  const texts = useUiStrings().auditLinks
  const count = useOpenAnomalyCount()
  if (!count) {
    return null
  }
  return (
    <Link to="/audit/anomalies" className="badge warn" title={texts.unreviewedCount(count)} aria-label={texts.unreviewedCount(count)}>
      {count > 999 ? '999+' : count}
    </Link>
  )
}
