import { createOtherVersionError } from './sync-error.js'

/** Enough for a load balancer to reach an instance of the pinned version, unless few are left. */
const maxAttempts = 8

/** A 400 or a 404 can depend on the version too. Other errors say nothing about the rows, and may come from a proxy. */
const dependsOnVersion = ({ ok, status }: Response): boolean => ok || status === 400 || status === 404

/** Keeps one pass from mixing the responses of two versions, which can derive different rows from the same events. */
export class VersionFilter {
  /** `version` is undefined until the first response, and null for a service that does not name its version, such as 0.14.0. */
  #pin: { version?: string | null } | undefined

  /** Accepts only the version of the next response, until the result is disposed. */
  pin(): Disposable {
    this.#pin = {}
    return { [Symbol.dispose]: () => (this.#pin = undefined) }
  }

  /**
   * Repeats a read until the pinned version responds.
   * @throws SyncError if only other versions respond
   */
  async send(read: () => Promise<Response>): Promise<Response> {
    const pin = this.#pin
    for (let attempt = 0; attempt < maxAttempts; attempt += 1) {
      const response = await read()
      if (!pin || !dependsOnVersion(response)) {
        return response
      }
      const version = response.headers.get('Ledger-Version')
      if (pin.version === undefined || pin.version === version) {
        pin.version = version
        return response
      }
      await response.body?.cancel()
    }
    throw createOtherVersionError()
  }
}
