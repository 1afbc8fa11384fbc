import { createContext, use, useEffect, useMemo, useState, useSyncExternalStore, type ReactNode } from 'react'
import { texts } from '../texts/texts.js'

export type Language = keyof typeof texts

/** `local`: the zone of the viewer's machine. */
export type Zone = 'local' | 'utc'

interface Preferences {
  readonly language: Language
  readonly zone: Zone
}

const kept = (): Partial<Preferences> => {
  try {
    return JSON.parse(localStorage.getItem('preferences') ?? '{}')
  } catch {
    return {}
  }
}
const preferred = (): Preferences => ({ language: navigator.language.startsWith('zh') ? 'zh' : 'en', zone: 'local', ...kept() })

const Context = createContext<Preferences & { readonly change: (some: Partial<Preferences>) => void }>(undefined!)

/** Language and zone, kept by the browser. */
export const PreferencesProvider = ({ children }: { readonly children: ReactNode }) => {
  const [preferences, set] = useState(preferred)
  const value = useMemo(() => {
    const change = (some: Partial<Preferences>) => {
      localStorage.setItem('preferences', JSON.stringify({ ...preferences, ...some }))
      set({ ...preferences, ...some })
    }
    return { ...preferences, change }
  }, [preferences])
  useEffect(() => {
    document.documentElement.lang = preferences.language
  }, [preferences.language])
  return <Context value={value}>{children}</Context>
}

export const usePreferences = () => use(Context)

/** All words of the page, in the viewer's language. */
export const useTexts = () => texts[use(Context).language]

/** The name of the zone that times are shown in, such as `Europe/Berlin`. */
export const useZoneName = (): string => (usePreferences().zone === 'utc' ? 'UTC' : new Intl.DateTimeFormat().resolvedOptions().timeZone)

const formats = new Map<string, Intl.DateTimeFormat>()

/** @returns what writes times in the viewer's language and zone. It is kept: making one costs more than a row of a table */
const useFormat = (options: Intl.DateTimeFormatOptions): Intl.DateTimeFormat => {
  const { language, zone } = usePreferences()
  const key = JSON.stringify([language, zone, options])
  const format = formats.get(key) ?? new Intl.DateTimeFormat(localeOf(language), { ...options, ...(zone === 'utc' && { timeZone: 'UTC' }) })
  formats.set(key, format)
  return format
}
const localeOf = (language: Language): string => (language === 'en' ? 'en-GB' : 'zh-CN')

const day = { month: 'short', day: 'numeric' } as const
const clock = { hour: '2-digit', minute: '2-digit' } as const

/** @returns a function that writes a time (RFC 3339) in the viewer's language and zone */
export const useTimeFormat = ({ precise = false } = {}): ((at: string) => string) => {
  const { zone } = usePreferences()
  const format = useFormat({ year: 'numeric', ...day, ...clock, second: '2-digit', ...(precise && { fractionalSecondDigits: 3 }) })
  return (at) => format.format(new Date(at)) + (zone === 'utc' ? ' UTC' : '')
}

/** @returns a function that writes since when something is so: the time of day alone if it was today */
export const useSinceFormat = (): ((at: string) => string) => {
  const { zone } = usePreferences()
  const [date, time] = [useFormat(day), useFormat({ ...clock, hourCycle: 'h23' })]
  return (at) => {
    const [then, now] = [new Date(at), new Date()]
    const isToday = now.getTime() - then.getTime() < dayMs && date.format(then) === date.format(now)
    return `${isToday ? '' : `${date.format(then)}, `}${time.format(then)}${zone === 'utc' ? ' UTC' : ''}`
  }
}

const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

const onTick = (changed: () => void) => {
  const timer = setInterval(changed, 10_000)
  return () => clearInterval(timer)
}
const currentTick = (): number => Math.floor(Date.now() / 10_000)

/** How long ago a time is, such as `3 min ago`, kept up to date; from a day on, the day and the time of day. */
const Ago = ({ at, children }: { readonly at: string; readonly children: string }) => {
  const { momentsAgo } = useTexts()
  const passed = useSyncExternalStore(onTick, currentTick) * 10_000 - Date.parse(at)
  const date = useFormat({ ...(passed > 300 * dayMs && { year: 'numeric' }), ...day, ...clock })
  const { language } = usePreferences()
  const ago = () => {
    if (passed < minuteMs) {
      return momentsAgo
    }
    if (passed >= dayMs) {
      return date.format(new Date(at))
    }
    const relative = new Intl.RelativeTimeFormat(localeOf(language), { style: 'short' })
    return passed < hourMs
      ? relative.format(-Math.floor(passed / minuteMs), 'minute')
      : relative.format(-Math.floor(passed / hourMs), 'hour')
  }
  return (
    <span className="ago" data-ago={ago()}>
      <span>{children}</span>
    </span>
  )
}

interface TimeProps {
  readonly at: string | null | undefined
  readonly precise?: boolean
  /** Shows how long ago it is. Who copies it, or uses a screen reader, has the moment itself. */
  readonly isAgo?: boolean
}

/** A moment in the viewer's zone; in UTC on hover, and for programs. */
export const Time = ({ at, precise = false, isAgo }: TimeProps) => {
  const format = useTimeFormat({ precise })
  if (!at) {
    return <span className="quiet">–</span>
  }
  return (
    <time dateTime={at} title={at}>
      {isAgo ? <Ago at={at}>{format(at)}</Ago> : format(at)}
    </time>
  )
}
