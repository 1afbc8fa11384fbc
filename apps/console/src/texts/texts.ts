import { auditTexts } from './audit.js'
import { broadcastsPageTexts } from './broadcasts.js'
import { callbacksPageTexts } from './callbacks.js'
import { commonTexts } from './common.js'
import { coverageTexts } from './coverage.js'
import { eventsPageTexts } from './events.js'
import { feedTexts } from './feed.js'
import { healthTexts } from './health.js'
import { keysPageTexts } from './keys.js'
import { layoutTexts } from './layout.js'
import { onAirTexts } from './on-air.js'
import { operationsPageTexts } from './operations.js'
import { overviewTexts } from './overview.js'
import { problemTexts } from './problems.js'
import { roomTexts } from './room.js'
import { roomsPageTexts } from './rooms.js'
import { webhooksPageTexts } from './webhooks.js'

/** The UI strings of the first download, each as an [English, Chinese] pair. Other pages load theirs with `usePageStrings`. */
const translations = {
  ...auditTexts,
  ...broadcastsPageTexts,
  ...callbacksPageTexts,
  ...commonTexts,
  ...coverageTexts,
  ...eventsPageTexts,
  ...feedTexts,
  ...healthTexts,
  ...keysPageTexts,
  ...layoutTexts,
  ...onAirTexts,
  ...operationsPageTexts,
  ...overviewTexts,
  ...problemTexts,
  ...roomTexts,
  ...roomsPageTexts,
  ...webhooksPageTexts,
}

/** The type of the UI strings for one language. Each [English, Chinese] pair becomes a single value. */
export type Localized<Texts> = Texts extends readonly (infer Value)[]
  ? Value
  : Texts extends (...values: infer Values) => readonly (infer Value)[]
    ? (...values: Values) => Value
    : { readonly [Name in keyof Texts]: Localized<Texts[Name]> }

export const localize = <Texts>(all: Texts, language: 'en' | 'zh'): Localized<Texts> => {
  const index = language === 'en' ? 0 : 1
  if (Array.isArray(all)) {
    return all[index]
  }
  if (typeof all === 'function') {
    return ((...values: unknown[]) => all(...values)[index]) as Localized<Texts>
  }
  return Object.fromEntries(Object.entries(all as object).map(([name, value]) => [name, localize(value, language)])) as Localized<Texts>
}

export const texts = { en: localize(translations, 'en'), zh: localize(translations, 'zh') }

export type UiStrings = typeof texts.en
