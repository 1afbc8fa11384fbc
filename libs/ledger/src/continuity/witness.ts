export interface Loss {
  /** Identifies a loss that is reported repeatedly, so that it causes only one pause. */
  readonly lossId?: string
  /** Called once the pause is recorded. */
  readonly onRecorded?: () => void
}

export type Testimony = Loss | 'intact' | 'unknown'

export interface CheckOptions {
  /**
   * Retention can run later, so it has the sink read again, and waits while the result is `unknown`. An erasure or a webhook must not wait
   * for a sink that is down, so it goes by the last comparison, and proceeds on `unknown`. Default: false.
   */
  readonly canWait?: boolean
}

/** Compares the log with a memory of it that is kept elsewhere. It can throw StoreUnavailableError. */
export type Witness = (options: CheckOptions) => Promise<Testimony>
