import { hash } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { createSealedCookie, type AuthorizationCodeFlowSecrets, type SealedCookie } from '#platform'

export interface PendingSignIn extends AuthorizationCodeFlowSecrets {
  /** The path to open after signing in. */
  readonly to: string
}

/** How long a user has to complete the sign-in at the identity provider. */
const signInTimeoutMs = 10 * 60_000
/** Each pending sign-in adds a cookie to every request, and proxies limit the size of the headers. */
const maxPendingSignIns = 4
/** The longest lifetime that browsers allow. A session at the identity provider can last for months. */
const signOutMemoryMs = 400 * 86_400_000
const pendingName = /room-ledger-sign-in-[\da-f]{8}(?==[\w-])/g

/** What a browser remembers between the steps of company sign-in. */
export class SignInCookies {
  readonly #signedOut: SealedCookie<true>

  constructor(
    private readonly secret: Uint8Array,
    private readonly publicUrl: string | undefined,
  ) {
    this.#signedOut = this.#createCookie('room-ledger-signed-out')
  }

  /** Each sign-in has its own cookie, so that several tabs can be at the identity provider at once. */
  async addPending(request: FastifyRequest, reply: FastifyReply, pending: PendingSignIn): Promise<void> {
    await this.#getPendingCookie(pending.state).write(request, reply, pending, Date.now() + signInTimeoutMs)
    // Browsers list the oldest cookie first.
    const earlierNames = request.headers.cookie?.match(pendingName) ?? []
    for (const name of earlierNames.slice(0, 1 - maxPendingSignIns)) {
      this.#createCookie(name).remove(request, reply)
    }
  }

  /** Removes the sign-in with this `state` parameter, and returns it unless it has expired. */
  async takePending(request: FastifyRequest, reply: FastifyReply, state: string): Promise<PendingSignIn | undefined> {
    const cookie = this.#getPendingCookie(state)
    cookie.remove(request, reply)
    return (await cookie.read(request))?.value
  }

  /** The identity provider's own session outlasts ours, and would sign the next person in under the same name. */
  async noteSignOut(request: FastifyRequest, reply: FastifyReply): Promise<void> {
    await this.#signedOut.write(request, reply, true, Date.now() + signOutMemoryMs)
  }

  /** The cookie grants nothing, so it counts even if it was sealed with an earlier key. */
  hasSignedOut(request: FastifyRequest): boolean {
    return this.#signedOut.isSent(request)
  }

  forgetSignOut(request: FastifyRequest, reply: FastifyReply): void {
    if (this.hasSignedOut(request)) {
      this.#signedOut.remove(request, reply)
    }
  }

  #getPendingCookie(state: string): SealedCookie<PendingSignIn> {
    return this.#createCookie(`room-ledger-sign-in-${hash('sha256', state).slice(0, 8)}`)
  }

  /** With SameSite=Lax, the browser also sends the cookie when the identity provider redirects back. */
  #createCookie<Value>(name: string): SealedCookie<Value> {
    return createSealedCookie({ name, sameSite: 'Lax', secret: this.secret, publicUrl: this.publicUrl })
  }
}
