import type { EventLog } from '#store'

/** The tables of a derived file, beside its checkpoint. */
export interface DerivedTables {
  /** Grows with every change of the tables, or of what belongs into them: a file of another version is rebuilt. */
  readonly formatVersion: number
  /** SQL that makes them. */
  readonly tables: string
  /** SQLite's `application_id`. Where it is set, a sound database of another application is refused, not replaced. */
  readonly applicationId?: number
}

export interface DerivedFileOptions {
  /** It and its directory are made when missing. */
  readonly file: string
  readonly tables: DerivedTables
  readonly store: EventLog
  readonly log: (message: string) => void
}
