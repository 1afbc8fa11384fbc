import { Link } from '@tanstack/react-router'
import { useOngoingGap } from '../api/coverage.js'
import { Notice } from '../components/page.js'
import { useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'

/** Warns on every page while an outage continues. */
export const OutageBanner = () => {
  const texts = useUiStrings().coverage
  const formatTime = useTimeFormat()
  const gap = useOngoingGap()
  return (
    gap && (
      <Notice tone="warn" title={texts.outage}>
        {texts.outageSince(getFieldLabel(texts.causes, gap.cause), formatTime(gap.from))} <Link to="/coverage">{texts.viewGaps}</Link>
      </Notice>
    )
  )
}
