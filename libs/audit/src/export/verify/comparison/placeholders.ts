import type { VerifierMessage } from '../messages.js'

export const placeholderPattern = /^erased:\d+$/

interface Meaning {
  /** A mention can leave several possibilities, such as `a%40b` and `a@b`. An account field leaves one. */
  readonly accounts: ReadonlySet<string>
  /** The change that showed them. */
  readonly source: VerifierMessage
}

/** Remembers which account each placeholder stands for, so that it cannot stand for a second one. */
export class Placeholders {
  readonly #meanings = new Map<string, Meaning>()

  canStandFor(placeholder: string, account: string): boolean {
    return this.#meanings.get(placeholder)?.accounts.has(account) ?? true
  }

  /** @param accounts The possibilities that remain. `canStandFor` must be true for each. */
  narrow(placeholder: string, accounts: ReadonlySet<string>, describeSource: () => VerifierMessage): void {
    if (accounts.size !== this.#meanings.get(placeholder)?.accounts.size) {
      this.#meanings.set(placeholder, { accounts, source: describeSource() })
    }
  }

  /** Of several possible accounts, this returns the shortest, which is the one without escapes. */
  find(placeholder: string): { readonly account: string; readonly source: VerifierMessage } | undefined {
    const meaning = this.#meanings.get(placeholder)
    return meaning && { account: [...meaning.accounts].toSorted((a, b) => a.length - b.length)[0]!, source: meaning.source }
  }
}
