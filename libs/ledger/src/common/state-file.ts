import { readFileSync } from 'node:fs'
import type { Logger } from 'pino'
import { Mutex } from '#async'
import { replaceFileAtomically } from '#files'

/** A small file in `DATA_DIR`. Writes are serialized, durable, and atomic, so a crash leaves either the old or the new content. */
export class StateFile {
  readonly #mutex = new Mutex()
  #savedText: string | undefined
  #hasSaveFailed = false

  /** @param logger Receives a warning when `save` begins to fail. */
  constructor(
    readonly path: string,
    private readonly logger?: Logger,
  ) {}

  /**
   * Returns the content, or undefined if the file does not exist.
   * @throws Error if it cannot be read
   */
  read(): string | undefined {
    try {
      this.#savedText = readFileSync(this.path, 'utf8')
      return this.#savedText
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') {
        throw error
      }
      return undefined
    }
  }

  /** Returns the parsed content, or undefined if the file is missing or damaged. */
  tryRead<Value>(parse: (text: string) => Value): Value | undefined {
    try {
      const text = this.read()
      return text === undefined ? undefined : parse(text)
    } catch {
      return undefined
    }
  }

  /**
   * Replaces the content, unless it is unchanged.
   * @param getText Called once the earlier writes have finished, so that the newest state is written last.
   * @throws Error if the file cannot be written
   */
  write(getText: () => string | Promise<string>): Promise<void> {
    return this.#mutex.runExclusive(async () => {
      const text = await getText()
      if (text !== this.#savedText) {
        await replaceFileAtomically(this.path, text)
        this.#savedText = text
      }
    })
  }

  /** Like `write`, but never rejects. It is for state that is saved periodically. */
  async save(getText: () => string | Promise<string>): Promise<void> {
    try {
      await this.write(getText)
      this.#hasSaveFailed = false
    } catch (err) {
      if (!this.#hasSaveFailed) {
        this.logger?.warn({ err, file: this.path }, `${this.path} cannot be written. Check its disk and permissions`)
      }
      this.#hasSaveFailed = true
    }
  }
}
