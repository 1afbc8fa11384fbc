/** An instance whose inbox may hold callbacks that the ledger lacks. */
export interface SilentInstance {
  readonly id: string
  /** The ID and the host name, for messages. */
  readonly name: string
  /** Everything that the instance received before this time is recorded. */
  readonly since: string
}
