import { Link, type LinkProps } from '@tanstack/react-router'
import type { ReactNode } from 'react'
import { api, type Schemas } from '../api/client.js'
import { useOpenAnomalyCount } from '../anomalies/open-anomalies.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

interface StatProps extends Pick<LinkProps, 'to' | 'search'> {
  readonly label: string
  /** Undefined while the value is loading or unavailable. */
  readonly value: ReactNode
  readonly detail: ReactNode
  /** Colors a value that needs attention. */
  readonly tone?: 'warn' | 'bad' | undefined
}

/** A key figure that links to its details. */
export const Stat = ({ label, value = '–', detail, tone, ...link }: StatProps) => (
  <li>
    <Link {...link}>
      {label} <strong className={tone}>{value}</strong> <small>{detail}</small>
    </Link>
  </li>
)

export const AnomaliesStat = () => {
  const texts = useUiStrings().overview
  const count = useOpenAnomalyCount()
  return (
    <Stat
      to="/audit/anomalies"
      label={texts.openAnomalies}
      value={count?.toLocaleString('en')}
      detail={texts.needReview}
      tone={count ? 'warn' : undefined}
    />
  )
}

const callbackTones = { arriving: 'good', quiet: 'quiet', missing: 'bad', none: 'warn' }

/** Classifies recent callback activity. A quiet period is not a problem, because the vendor sends callbacks only when rooms change. */
const getCallbackState = ({ unreportedChanges, recent, minutes }: Schemas['CallbackReport']): keyof typeof callbackTones => {
  if (unreportedChanges.isOutage) {
    return 'missing'
  }
  if (recent.length === 0) {
    return 'none'
  }
  return minutes.length > 0 ? 'arriving' : 'quiet'
}

export const CallbacksStat = () => {
  const { overview: texts, layout, callbacks } = useUiStrings()
  const { data } = api.useQuery('get', '/v1/callbacks', {}, { refetchInterval: 5_000 })
  const state = data && getCallbackState(data)
  const lastArrival = data?.recent[0]
  const detail = lastArrival ? (
    <>
      {callbacks.lastReceived} <Time at={lastArrival.at} isRelative />
      {state !== 'missing' && data.unreportedChanges.lastHour > 0 && (
        <span className="line unsure">{callbacks.isolatedLoss(data.unreportedChanges.lastHour)}</span>
      )}
    </>
  ) : (
    data && texts.checkSetup
  )
  const value = state && <span className={`dot ${callbackTones[state]}`}>{texts.callbackStates[state]}</span>
  return <Stat to="/callbacks" label={layout.callbacks} value={value} detail={detail} />
}

export const ViewAll = (link: Pick<LinkProps, 'to' | 'search'>) => (
  <Link {...link} className="small">
    {useUiStrings().viewAll}
  </Link>
)
