import { generateActivity, toImportLine, type ActivityOptions } from './generate-activity.js'
import { giftCallbackType } from './broadcast.js'

/** The settings with which the service stores every generated callback. */
export const activitySettings = { LIVE_RECORD_ON_AIR: 'true', LIVE_CALLBACK_KEEP: giftCallbackType }

/** Keeps a request below the limit of 256 KiB. */
const linesPerRequest = 400

/**
 * Fills a running service, such as a `World`, with the activity of a realistic application. `until` defaults to now.
 * @returns the generated callbacks, each with the result of its import
 */
export const importActivity = async (
  { url, secret }: { readonly url: string; readonly secret: string },
  options: Omit<ActivityOptions, 'until'> & { readonly until?: number },
) => {
  const callbacks = [...generateActivity({ until: Date.now(), ...options })]
  const results: { result: string }[] = []
  for (let first = 0; first < callbacks.length; first += linesPerRequest) {
    const lines = callbacks.slice(first, first + linesPerRequest).map(toImportLine)
    const response = await fetch(`${url}/v1/callbacks/import`, {
      method: 'POST',
      headers: { Authorization: `Bearer ${secret}`, 'Content-Type': 'application/json' },
      body: JSON.stringify({ lines, lineNumbers: lines.map((_, index) => first + index + 1) }),
    })
    const text = await response.text()
    if (!response.ok) {
      throw new Error(`The import returned ${response.status}: ${text}`)
    }
    results.push(...JSON.parse(text).results)
  }
  return callbacks.map((callback, index) => ({ ...callback, ...results[index]! }))
}
