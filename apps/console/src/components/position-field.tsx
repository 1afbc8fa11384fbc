import { Field } from './form.js'
import { useUiStrings } from '../preferences/preferences.js'
import type { TimeZoneChoice } from '../preferences/time-zone.js'
import { parseTypedTime } from '../preferences/typed-time.js'

/** Converts a typed time for the API. It leaves `start`, `now`, and a cursor as they are. */
export const toFeedPosition = (text: string, zone: TimeZoneChoice): string => (text === 'now' ? text : (parseTypedTime(text, zone) ?? text))

/** The field `to`, for the new position of a consumer or a webhook. */
export const PositionField = () => {
  const texts = useUiStrings().feed
  return (
    <>
      <p className="quiet">{texts.seekEffect}</p>
      <Field label={texts.seekTo} name="to" required placeholder={texts.seekDetail} />
    </>
  )
}
