/**
 * The suffixes of the files that hold a SQLite database's content and state. The database itself comes first, so that an interrupted
 * move or deletion never leaves it in place without its write-ahead log.
 * - `-seal` marks a clean shutdown, and `-head` records the newest acknowledged event.
 * - `-wal`, `-shm`, and `-journal` are SQLite's own.
 * - `-new` is a database that is being compacted.
 */
export const sqliteContentSuffixes: readonly string[] = ['', '-wal', '-shm', '-journal', '-head', '-seal', '-new']

/** The suffixes of all files of a database. The lock file belongs to the path, so it stays in place while the content is replaced. */
export const sqliteFileSuffixes: readonly string[] = [...sqliteContentSuffixes, '-lock']
