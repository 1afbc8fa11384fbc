import { useState } from 'react'
import { api } from '../api/client.js'
import { useFilters } from '../parts/filters.js'
import { Form, type Read } from '../parts/form.js'
import { Button, Notice, Section } from '../parts/page.js'
import { MomentField } from '../parts/pickers.js'
import { momentIn } from '../preferences/moment.js'
import { usePreferences, useTexts, useTimeFormat, useZoneName } from '../preferences/preferences.js'
import { useAsOf, type AsOf } from './parts.js'

/** Two times: when something was so, and when the service knew. The moment stands in the address; the whole screen follows it. */
export const LookBack = ({ roomId }: { readonly roomId: string }) => {
  const { room: texts, moment } = useTexts()
  const { zone } = usePreferences()
  const zoneName = useZoneName()
  const asOf = useAsOf()
  const [{ at, knownAt }, change] = useFilters()
  const look = (asOf: AsOf) => change({ ...asOf }, true)
  const isUnread = (at && !asOf.at) || (knownAt && !asOf.knownAt)
  const send = (read: Read) => look({ at: momentIn(read('at'), zone), knownAt: momentIn(read('knownAt'), zone) })
  const isNow = !asOf.at && !asOf.knownAt
  return (
    <Section title={texts.lookBack} actions={!isNow && <Button kind="plain" label={texts.backToNow} onClick={() => look({})} />}>
      <Form className="fields" onSend={send}>
        <MomentField label={texts.at} name="at" value={asOf.at} />
        <MomentField label={texts.knownAt} name="knownAt" value={asOf.knownAt} />
        <button type="submit">{texts.look}</button>
        <span className="quiet">{texts.inZone(zoneName)}</span>
      </Form>
      {isUnread && <Notice role="alert" title={moment.invalid} />}
      <Slider roomId={roomId} at={asOf.at} onChange={(at) => look({ ...asOf, at })} />
    </Section>
  )
}

interface SliderProps {
  readonly roomId: string
  readonly at: string | undefined
  readonly onChange: (at: string) => void
}

const Slider = ({ roomId, at, onChange }: SliderProps) => {
  const texts = useTexts().room
  const time = useTimeFormat()
  const [moved, setMoved] = useState<number>()
  const { data } = api.useQuery('get', '/v1/rooms/{roomId}/history', { params: { path: { roomId }, query: { order: 'asc', limit: 1 } } })
  const [now] = useState(Date.now)
  const begin = data?.items[0] && Date.parse(data.items[0].occurredAt)
  if (begin === undefined || begin >= now) {
    return null
  }
  const value = moved ?? (at ? Date.parse(at) : now)
  const done = () => {
    if (moved !== undefined) {
      onChange(new Date(moved).toISOString())
    }
    setMoved(undefined)
  }
  return (
    <input
      type="range"
      aria-label={texts.slide}
      aria-valuetext={time(new Date(value).toISOString())}
      min={begin}
      max={now}
      step={Math.max(1, Math.round((now - begin) / 1_000))}
      value={value}
      onChange={({ target }) => setMoved(Number(target.value))}
      onPointerUp={done}
      onKeyUp={done}
      onBlur={done}
    />
  )
}
