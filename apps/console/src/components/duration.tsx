import { useUiStrings } from '../preferences/preferences.js'

/** Displays a duration such as `12 h 15 min`. The tooltip and the `datetime` attribute include the seconds. */
export const Duration = ({ seconds }: { readonly seconds: number }) => {
  const { duration, exactDuration } = useUiStrings()
  return (
    <time dateTime={`PT${Number(seconds.toFixed(3))}S`} title={exactDuration(seconds)}>
      {duration(seconds)}
    </time>
  )
}
