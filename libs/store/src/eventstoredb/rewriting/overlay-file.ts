import { createCipheriv, createDecipheriv, createSecretKey, hash, randomBytes, type KeyObject } from 'node:crypto'
import { mkdirSync, rmSync } from 'node:fs'
import { dirname } from 'node:path'
import { DatabaseSync, type StatementSync } from 'node:sqlite'
import { deflateRawSync, inflateRawSync } from 'node:zlib'
import { StoreUnavailableError } from '#store'

/** SQLite's names for databases that disappear when they are closed. A temporary one moves to disk once it outgrows its cache. */
export const transientLocations = { temporary: '', memory: ':memory:' }

/** Increment this whenever the tables or the records change. It is part of the key, so a file of another version is rebuilt. */
const formatVersion = 1

const schema = `
  PRAGMA locking_mode = EXCLUSIVE; PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL;
  PRAGMA journal_size_limit = ${8 * 1024 * 1024}; PRAGMA cache_size = ${-4 * 1024};
  BEGIN IMMEDIATE;
  CREATE TABLE IF NOT EXISTS records (id INTEGER PRIMARY KEY, content BLOB NOT NULL) STRICT;
  CREATE TABLE IF NOT EXISTS links (kind INTEGER, key INTEGER, record INTEGER, PRIMARY KEY (kind, key, record)) STRICT, WITHOUT ROWID;`

const linkKinds = { replacementsByPosition: 1, rewriteByPosition: 2, rewriteByStream: 3, moveByStream: 4 }
type LinkKind = keyof typeof linkKinds

const headerId = 0
const checksumModulus = 1_000_003
const nonceBytes = 12
const tagBytes = 16
const minCompressedBytes = 1_000

interface Header {
  lastId: number
  /** A sum over all links. A damaged record fails to decrypt, but a lost link would silently bring an erased event back. */
  checksum: number
  state?: unknown
}

/** The file is damaged, in use, or cannot be written, or it has another key. */
export class OverlayFileError extends StoreUnavailableError {
  constructor(cause: unknown) {
    super(`EventStoreDB store: the local index of rewritten events is unusable: ${(cause as Error).message}`, { cause })
  }
}

/**
 * Stores the overlay in SQLite, as JSON records and the links by which they are found. Old stream names and superseded replacements contain
 * erased data, so records are encrypted and names are hashed, with a secret that only the server has.
 *
 * The constructor and the methods throw `OverlayFileError`. After one failure, every call fails, because a write may be half done.
 */
export class OverlayFile {
  failure: OverlayFileError | undefined
  readonly #db: DatabaseSync
  readonly #statements: Record<'write' | 'read' | 'link' | 'find', StatementSync>
  readonly #key: KeyObject
  readonly #salt: string
  readonly #header: Header

  constructor(location = transientLocations.memory, secret = '') {
    this.#key = createSecretKey(hash('sha256', `records ${formatVersion} ${secret}`, 'buffer'))
    this.#salt = hash('sha256', `names ${secret}`, 'base64')
    using cleanup = new DisposableStack()
    try {
      if (!Object.values(transientLocations).includes(location)) {
        mkdirSync(dirname(location), { recursive: true })
      }
      this.#db = cleanup.use(new DatabaseSync(location))
      this.#db.exec(schema)
      this.#statements = {
        write: this.#db.prepare('INSERT OR REPLACE INTO records VALUES (?, ?)'),
        read: this.#db.prepare('SELECT content FROM records WHERE id = ?'),
        link: this.#db.prepare('INSERT OR IGNORE INTO links VALUES (?, ?, ?)'),
        find: this.#db.prepare('SELECT record FROM links WHERE kind = ? AND key BETWEEN ? AND ? ORDER BY key, record'),
      }
      this.#header = this.#statements.read.get(headerId) ? (this.#read(headerId) as Header) : { lastId: headerId, checksum: 0 }
      const { checksum } = this.#db.prepare(`SELECT total(kind + key % ${checksumModulus} + record) AS checksum FROM links`).get()!
      if (checksum !== this.#header.checksum) {
        throw new Error('its checksum does not match')
      }
    } catch (error) {
      throw new OverlayFileError(error)
    }
    cleanup.move()
  }

  /** Deletes a closed file. */
  static remove(path: string): void {
    try {
      rmSync(`${path}-wal`, { force: true })
      rmSync(path, { force: true })
    } catch {
      // A file that remains is checked again before it is used.
    }
  }

  /** The argument of the last `commit`, or undefined if the file is new. */
  get state(): unknown {
    return this.#header.state
  }

  /** Stores a record and returns its ID. IDs increase from 1. */
  add(record: object): number {
    this.#header.lastId += 1
    this.#guard(() => this.#write(this.#header.lastId, record))
    return this.#header.lastId
  }

  get(id: number): unknown {
    return this.#guard(() => this.#read(id))
  }

  /** Converts a stream name to a key. Two names can have the same key. */
  toKey(stream: string): number {
    return Number.parseInt(hash('sha256', this.#salt + stream).slice(0, 11), 16)
  }

  link(kind: LinkKind, key: number, id: number): void {
    if (this.#guard(() => this.#statements.link.run(linkKinds[kind], key, id)).changes > 0) {
      this.#header.checksum += linkKinds[kind] + (key % checksumModulus) + id
    }
  }

  /** Returns the IDs of the records with this key, or with any key up to `lastKey`. They are ordered by key, and then oldest first. */
  find(kind: LinkKind, key: number, lastKey = key): readonly number[] {
    return this.#guard(() => this.#statements.find.all(linkKinds[kind], key, lastKey)).map(({ record }) => Number(record))
  }

  /** Saves the state together with all changes since the last commit. Reads see those changes even before. */
  commit(state: object): void {
    this.#header.state = state
    this.#guard(() => {
      this.#write(headerId, this.#header)
      this.#db.exec('COMMIT; BEGIN')
    })
  }

  /** Discards the changes since the last commit. */
  close(): void {
    if (this.#db.isOpen) {
      this.#db.close()
    }
  }

  #guard<Result>(work: () => Result): Result {
    if (!this.failure) {
      try {
        return work()
      } catch (error) {
        this.failure = new OverlayFileError(error)
      }
    }
    throw this.failure
  }

  #write(id: number, record: object): void {
    const json = Buffer.from(JSON.stringify(record))
    const isCompressed = json.length >= minCompressedBytes
    const plaintext = Buffer.concat([Buffer.of(Number(isCompressed)), isCompressed ? deflateRawSync(json, { level: 1 }) : json])
    const nonce = randomBytes(nonceBytes)
    const cipher = createCipheriv('aes-256-gcm', this.#key, nonce).setAAD(Buffer.from(String(id)))
    this.#statements.write.run(id, Buffer.concat([nonce, cipher.update(plaintext), cipher.final(), cipher.getAuthTag()]))
  }

  #read(id: number): unknown {
    const content = this.#statements.read.get(id)?.['content']
    if (!(content instanceof Uint8Array)) {
      throw new Error(`record ${id} is missing`)
    }
    const decipher = createDecipheriv('aes-256-gcm', this.#key, content.subarray(0, nonceBytes))
    decipher.setAAD(Buffer.from(String(id))).setAuthTag(content.subarray(-tagBytes))
    const plaintext = Buffer.concat([decipher.update(content.subarray(nonceBytes, -tagBytes)), decipher.final()])
    const [isCompressed] = plaintext
    return JSON.parse((isCompressed ? inflateRawSync(plaintext.subarray(1)) : plaintext.subarray(1)).toString())
  }
}
