import { Link } from '@tanstack/react-router'
import { noticeIcons } from '../components/page.js'
import { PageLink } from '../components/page-link.js'
import { useUiStrings } from '../preferences/preferences.js'
import type { HealthProblem } from './problems.js'

interface HealthSummaryProps {
  readonly problems: readonly HealthProblem[]
  /** The isolated losses of the last hour, which need no action. */
  readonly lostCallbacks?: number
  readonly role?: 'status'
}

/** Says that the service is healthy, or lists what needs action. */
export const HealthSummary = ({ problems, lostCallbacks = 0, role }: HealthSummaryProps) => {
  const { health: texts, callbacks } = useUiStrings()
  const problemTone = problems.some(({ isFatal }) => isFatal) ? 'bad' : 'warn'
  const tone = problems.length > 0 ? problemTone : 'good'
  const Icon = noticeIcons[tone]
  return (
    <div role={role} className={`notice verdict ${tone}`}>
      <Icon />
      {problems.length === 0 && <strong>{texts.healthy}</strong>}
      {problems.map(({ text, to, isFatal }, index) => (
        <p key={text}>
          {index === 0 && <strong>{isFatal ? texts.unhealthy : texts.running}</strong>}
          {index === 0 && (isFatal ? texts.fatalSeparator : texts.warningSeparator)}
          {to ? <PageLink to={to}>{text}</PageLink> : <span>{text}</span>}
        </p>
      ))}
      {lostCallbacks > 0 && (
        <Link to="/callbacks" className="small">
          {callbacks.isolatedLoss(lostCallbacks)}
        </Link>
      )}
    </div>
  )
}
