declare module 'pgpass' {
  /** Looks up a connection's password in `PGPASSFILE` or `~/.pgpass`. */
  export default function readPasswordFile(connection: object, callback: (password: string | undefined) => void): void
}
