import { History } from 'lucide-react'
import { useState } from 'react'
import { api } from '../api/client.js'
import { useFilters } from '../components/filters.js'
import { Form, type FieldReader } from '../components/form.js'
import { Button, EmptyState, Notice } from '../components/page.js'
import { TimeField } from '../components/pickers.js'
import { parseTypedTime } from '../preferences/typed-time.js'
import { usePageStrings, usePreferences, useShortTimeFormat, useTimeFormat, useUiStrings } from '../preferences/preferences.js'
import { roomPageTexts } from '../texts/room-page.js'
import { usePointInTimeParams, type PointInTimeParams } from './url-selection.js'

/** A form for viewing the room at a past time. It stores `at` and `knownAt` in the URL, where they apply to the whole room page. */
export const PointInTimeForm = ({ roomId }: { readonly roomId: string }) => {
  const texts = usePageStrings(roomPageTexts)
  const { timeInput } = useUiStrings()
  const { zone } = usePreferences()
  const asOf = usePointInTimeParams()
  const [{ at, knownAt }, setFilters] = useFilters()
  const show = (asOf: PointInTimeParams) => setFilters({ ...asOf }, true)
  const hasInvalidTime = (at && !asOf.at) || (knownAt && !asOf.knownAt)
  const send = (read: FieldReader) => show({ at: parseTypedTime(read('at'), zone), knownAt: parseTypedTime(read('knownAt'), zone) })
  const isNow = !asOf.at && !asOf.knownAt
  const [isExpanded, setExpanded] = useState(false)
  const isFolded = isNow && !isExpanded && !hasInvalidTime
  const nowClassName = isFolded ? 'time-form folded' : 'time-form'
  return (
    <section aria-label={texts.pointInTime}>
      {/* The folded form shows only a prompt, which is its first field. */}
      <Form className={isNow ? nowClassName : 'time-form past'} onSubmit={send} onFocus={() => setExpanded(true)}>
        <TimeField label={texts.at} name="at" value={asOf.at} placeholder={isFolded ? texts.viewEarlier : texts.now} />
        <TimeField label={texts.knownAt} name="knownAt" value={asOf.knownAt} placeholder={texts.now} />
        <button type="submit" className="second">
          {texts.show}
        </button>
        {!isFolded && (
          <div className="help">
            <Slider roomId={roomId} at={asOf.at} onChange={(at) => show({ ...asOf, at })} />
            <p className="quiet hint">{texts.pointInTimeHint}</p>
          </div>
        )}
      </Form>
      {hasInvalidTime && <Notice role="alert" title={timeInput.invalid} />}
      {/* The notice follows the form, so that it does not move the slider when it appears. */}
      {!isNow && (
        <Notice tone="warn" title={texts.pastView}>
          {texts.pastViewDetail}
          <Button label={texts.backToNow} onClick={() => show({})} />
        </Notice>
      )}
    </section>
  )
}

/** Returns when the room's first event occurred, or undefined while it is loading. */
const useFirstEventTime = (roomId: string): string | undefined => {
  const { data } = api.useQuery('get', '/v1/rooms/{roomId}/history', { params: { path: { roomId }, query: { order: 'asc', limit: 1 } } })
  return data?.items[0]?.occurredAt
}

/** Explains that the selected time is before the room's first event, and offers to go to that event. */
export const NotYetKnown = ({ roomId }: { readonly roomId: string }) => {
  const texts = usePageStrings(roomPageTexts)
  const formatTime = useTimeFormat()
  const [, setFilters] = useFilters()
  const { at } = usePointInTimeParams()
  const firstEventAt = useFirstEventTime(roomId)
  return (
    <EmptyState icon={History} title={texts.notYetKnown}>
      {firstEventAt && (
        <>
          {at && at < firstEventAt ? texts.firstEventOccurred(formatTime(firstEventAt)) : texts.noEventsRecorded}
          <Button label={texts.goToFirstEvent} onClick={() => setFilters({ at: firstEventAt }, true)} />
        </>
      )}
    </EmptyState>
  )
}

interface SliderProps {
  readonly roomId: string
  readonly at: string | undefined
  readonly onChange: (at: string) => void
}

const Slider = ({ roomId, at, onChange }: SliderProps) => {
  const texts = usePageStrings(roomPageTexts)
  const formatTime = useTimeFormat()
  const formatShortTime = useShortTimeFormat()
  const [dragValue, setDragValue] = useState<number>()
  const firstEventAt = useFirstEventTime(roomId)
  const [now, setNow] = useState(Date.now)
  const start = firstEventAt === undefined ? undefined : Date.parse(firstEventAt)
  if (start === undefined || start >= now) {
    return null
  }
  const value = dragValue ?? (at ? Date.parse(at) : now)
  const commit = () => {
    if (dragValue !== undefined) {
      onChange(new Date(dragValue).toISOString())
    }
    setDragValue(undefined)
  }
  return (
    <div className="slider">
      <input
        type="range"
        aria-label={texts.slider}
        aria-valuetext={formatTime(new Date(value).toISOString())}
        min={start}
        max={now}
        step={Math.max(1, Math.round((now - start) / 1_000))}
        value={value}
        onChange={({ target }) => setDragValue(Number(target.value))}
        onPointerEnter={() => setNow(Date.now())}
        onPointerUp={commit}
        onKeyUp={commit}
        onBlur={commit}
      />
      <p className="apart quiet hint" aria-hidden="true">
        <span>{formatShortTime(new Date(start).toISOString())}</span>
        <span>{dragValue === undefined ? texts.now : formatShortTime(new Date(dragValue).toISOString())}</span>
      </p>
    </div>
  )
}
