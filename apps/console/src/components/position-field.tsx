import type { ComponentProps } from 'react'
import { parseApiTime } from '#formats'
import { Field } from './form.js'
import { usePreferences, useUiStrings } from '../preferences/preferences.js'
import { appendUtcOffset, parseTimeCandidates } from '../preferences/time-input.js'
import type { TimeZoneChoice } from '../preferences/time-zone.js'
import { normalizeTypedTime, parseTypedTime } from '../preferences/typed-time.js'

/** Converts a typed time for the API. It leaves `start`, `now`, and a cursor as they are. */
export const toFeedPosition = (text: string, zone: TimeZoneChoice): string => (text === 'now' ? text : (parseTypedTime(text, zone) ?? text))

/** A time that the console has just printed can lie in the future of a slow clock. */
const clockToleranceMs = 60_000

/** An input for a position in the feed. The service reads a future time as `now`, so a mistyped date would skip every waiting event. */
export const PositionInput = (field: ComponentProps<typeof Field>) => {
  const { feed: texts, fieldErrors } = useUiStrings()
  const { zone } = usePreferences()
  const findProblem = (typed: string): string => {
    // The service accepts more forms than the console converts, so read the value to be sent as the service will.
    const time = parseApiTime(toFeedPosition(typed, zone))
    if (time !== null && Date.parse(time) > Date.now() + clockToleranceMs) {
      return fieldErrors.notPast
    }
    const text = normalizeTypedTime(typed, zone)
    const instants = parseTimeCandidates(text, zone)
    if (instants.length > 1) {
      return texts.ambiguousTime(instants.map((instant) => appendUtcOffset(text, instant, zone)))
    }
    // No cursor has a space. The user should not have to confirm a position that the service will reject.
    return time === null && /\s/.test(typed) ? fieldErrors.position : ''
  }
  return (
    <Field
      {...field}
      placeholder={texts.seekDetail}
      onInput={({ currentTarget }) => currentTarget.setCustomValidity(findProblem(currentTarget.value.trim()))}
    />
  )
}
