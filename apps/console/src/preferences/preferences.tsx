import { createContext, use, useEffect, useMemo, useState, useSyncExternalStore, type ReactNode } from 'react'
import { localize, texts, type Localized } from '../texts/texts.js'
import { formatZoneSuffix, getTimeZoneName, isSupportedTimeZone, toIntlTimeZone, type TimeZoneChoice } from './time-zone.js'

export type Language = keyof typeof texts

interface Preferences {
  readonly language: Language
  readonly zone: TimeZoneChoice
}

const readStoredPreferences = (): Partial<Preferences> => {
  try {
    return JSON.parse(localStorage.getItem('preferences') ?? '{}')
  } catch {
    return {}
  }
}
const getInitialPreferences = (): Preferences => {
  const browserLanguage = navigator.language.startsWith('zh') ? 'zh' : 'en'
  const { language = browserLanguage, zone = 'local' } = { ...readStoredPreferences() }
  return { language, zone: isSupportedTimeZone(zone) ? zone : 'local' }
}

const Context = createContext<Preferences & { readonly change: (changes: Partial<Preferences>) => void }>(undefined!)

/** Provides the language and time zone, and persists them in local storage. */
export const PreferencesProvider = ({ children }: { readonly children: ReactNode }) => {
  const [preferences, setPreferences] = useState(getInitialPreferences)
  const value = useMemo(() => {
    const change = (changes: Partial<Preferences>) => {
      // Another tab may have stored a newer choice.
      localStorage.setItem('preferences', JSON.stringify({ ...readStoredPreferences(), ...changes }))
      setPreferences({ ...preferences, ...changes })
    }
    return { ...preferences, change }
  }, [preferences])
  useEffect(() => {
    document.documentElement.lang = preferences.language
  }, [preferences.language])
  return <Context value={value}>{children}</Context>
}

export const usePreferences = () => use(Context)

/** Returns the console's UI strings in the user's language. */
export const useUiStrings = () => texts[use(Context).language]

/** Like `useUiStrings`, for the strings that are downloaded with their page. */
export const usePageStrings = <Texts,>(translations: Texts): Localized<Texts> => {
  const { language } = use(Context)
  return useMemo(() => localize(translations, language), [translations, language])
}

/** Returns the name of the displayed time zone, such as `Europe/Berlin`. */
export const useTimeZoneName = (): string => getTimeZoneName(usePreferences().zone)

const formats = new Map<string, Intl.DateTimeFormat>()

/**
 * Returns a formatter for the user's language and time zone. Formatters are cached, because creating one costs more than
 * rendering a table row.
 */
export const useFormat = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat => {
  const { language, zone } = usePreferences()
  const key = JSON.stringify([language, zone, options])
  const format = formats.get(key) ?? new Intl.DateTimeFormat(toLocale(language), { ...options, timeZone: toIntlTimeZone(zone) })
  formats.set(key, format)
  return format
}

export const toLocale = (language: Language): string => (language === 'en' ? 'en-GB' : 'zh-CN')

const dateOptions = { month: 'short', day: 'numeric' } as const
const timeOptions = { hour: '2-digit', minute: '2-digit' } as const

/** Returns a function that formats an RFC 3339 timestamp in the user's language and time zone. */
export const useTimeFormat = ({ precise = false } = {}): ((at: string) => string) => {
  const { zone } = usePreferences()
  const format = useFormat({
    year: 'numeric',
    ...dateOptions,
    ...timeOptions,
    second: '2-digit',
    ...(precise && { fractionalSecondDigits: 3 }),
  })
  return (at) => format.format(new Date(at)) + formatZoneSuffix(at, zone)
}

/** Returns a function that formats a timestamp to the minute, without a zone suffix. */
export const useMinuteFormat = (): ((at: string) => string) => {
  const format = useFormat({ year: 'numeric', ...dateOptions, ...timeOptions })
  return (at) => format.format(new Date(at))
}

/** Returns a function that formats a timestamp in short form. The date is omitted if it is today. */
export const useShortTimeFormat = (): ((at: string) => string) => {
  const { zone } = usePreferences()
  const [date, time] = [useFormat(dateOptions), useFormat({ ...timeOptions, hourCycle: 'h23' })]
  return (at) => {
    const [then, now] = [new Date(at), new Date()]
    const isToday = now.getTime() - then.getTime() < dayMs && date.format(then) === date.format(now)
    return `${isToday ? '' : `${date.format(then)}, `}${time.format(then)}${formatZoneSuffix(at, zone)}`
  }
}

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

const subscribeToTicks = (onChange: () => void) => {
  const timer = setInterval(onChange, 10_000)
  return () => clearInterval(timer)
}
const currentTick = (): number => Math.floor(Date.now() / 10_000)

/** Shows a relative time such as `3 min ago` and keeps it up to date. After a day, it shows the date and time instead. */
const RelativeTime = ({ at, children }: { readonly at: string; readonly children: string }) => {
  const { justNow } = useUiStrings()
  const elapsedMs = useSyncExternalStore(subscribeToTicks, currentTick) * 10_000 - Date.parse(at)
  const date = useFormat({ ...(elapsedMs > 300 * dayMs && { year: 'numeric' }), ...dateOptions, ...timeOptions })
  const { language } = usePreferences()
  const formatRelative = () => {
    if (elapsedMs < minuteMs) {
      return justNow
    }
    if (elapsedMs >= dayMs) {
      return date.format(new Date(at))
    }
    const relative = new Intl.RelativeTimeFormat(toLocale(language), { style: 'short' })
    return elapsedMs < hourMs
      ? relative.format(-Math.floor(elapsedMs / minuteMs), 'minute')
      : relative.format(-Math.floor(elapsedMs / hourMs), 'hour')
  }
  return (
    <span className="ago" data-ago={formatRelative()}>
      <span>{children}</span>
    </span>
  )
}

interface TimeProps {
  readonly at: string | null | undefined
  readonly precise?: boolean
  /** Whether to display a relative time. Copied text and screen readers still get the absolute time. */
  readonly isRelative?: boolean
}

/** Displays a timestamp in the user's time zone. The tooltip and the `datetime` attribute contain it in UTC. */
export const Time = ({ at, precise = false, isRelative }: TimeProps) => {
  const format = useTimeFormat({ precise })
  if (!at) {
    return <span className="quiet">–</span>
  }
  return (
    <time dateTime={at} title={at}>
      {isRelative ? <RelativeTime at={at}>{format(at)}</RelativeTime> : format(at)}
    </time>
  )
}
