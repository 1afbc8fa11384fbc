import { createInterface } from 'node:readline/promises'
import { Writable } from 'node:stream'
import { UserError } from '../common/run-command.js'

/** Asks questions on the terminal. */
export class Prompt implements Disposable {
  #isMuted = false
  readonly #readline = createInterface({
    input: process.stdin,
    output: new Writable({
      write: (chunk: Buffer, _encoding, done) => {
        if (!this.#isMuted) {
          this.output.write(chunk)
        }
        done()
      },
    }),
    terminal: true,
    historySize: 0,
  })
  /** Unlike `question`, the iterator keeps the lines that are pasted ahead of their question. */
  readonly #lines = this.#readline[Symbol.asyncIterator]()

  /** @param output Receives the questions and the user's own typing. It is not escaped, because line editing needs control characters. */
  constructor(private readonly output: NodeJS.WritableStream) {}

  /** @throws UserError after Ctrl+C or Ctrl+D */
  async ask(question: string, { isSecret = false } = {}): Promise<string> {
    this.#readline.setPrompt(`${question}: `)
    this.#isMuted = false
    this.#readline.prompt()
    this.#isMuted = isSecret
    const { done, value } = await this.#lines.next()
    if (isSecret || done) {
      this.output.write('\n')
    }
    if (done) {
      throw new UserError('Canceled. Nothing was written.')
    }
    return value.trim()
  }

  [Symbol.dispose](): void {
    this.#readline.close()
  }
}
