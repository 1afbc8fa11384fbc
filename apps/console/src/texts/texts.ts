import { accountTexts } from './account.js'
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
import { privacyTexts } from './privacy.js'
import { problemTexts } from './problems.js'
import { roomTexts } from './room.js'
import { roomsPageTexts } from './rooms.js'
import { webhooksPageTexts } from './webhooks.js'

/** All of the console's UI strings, each as an [English, Chinese] pair. Each page has its own file. */
const translations = {
  ...accountTexts,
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
  ...privacyTexts,
  ...problemTexts,
  ...roomTexts,
  ...roomsPageTexts,
  ...webhooksPageTexts,
}

/** The type of the UI strings for one language. Each [English, Chinese] pair becomes a single value. */
type Localized<Texts> = Texts extends readonly (infer Value)[]
  ? Value
  : Texts extends (...values: infer Values) => readonly (infer Value)[]
    ? (...values: Values) => Value
    : { readonly [Name in keyof Texts]: Localized<Texts[Name]> }

const localize = <Texts>(all: Texts, index: 0 | 1): Localized<Texts> => {
  if (Array.isArray(all)) {
    return all[index]
  }
  if (typeof all === 'function') {
    return ((...values: unknown[]) => all(...values)[index]) as Localized<Texts>
  }
  return Object.fromEntries(Object.entries(all as object).map(([name, value]) => [name, localize(value, index)])) as Localized<Texts>
}

export const texts = { en: localize(translations, 0), zh: localize(translations, 1) }

export type UiStrings = typeof texts.en
