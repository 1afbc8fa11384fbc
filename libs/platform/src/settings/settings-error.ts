import { once } from 'node:events'
import { createServer, type ListenOptions } from 'node:net'

export interface SettingProblem {
  readonly variable: string
  readonly message: string
}

/** Settings that cannot be used: all of them at once, by name, and never with the value of a secret. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError'
  constructor(readonly problems: readonly SettingProblem[]) {
    const lines = problems.map(({ variable, message }) => `  ${variable} ${message}\n`)
    super(`The settings cannot be used:\n${lines.join('')}See docs/reference/settings.md.`)
  }
}

/** A port that another program has. One sentence, since one variable is all there is to change. */
class PortInUseError extends SettingsError {
  constructor(variable: string, port: number) {
    super([{ variable, message: 'is in use' }])
    this.message = `Port ${port} is in use by another program: set ${variable} to another port, or to 0 for any free one.`
  }
}

/** Listens for a moment. @returns the error, if that fails */
export const tryListening = async (options: ListenOptions): Promise<NodeJS.ErrnoException | undefined> => {
  const probe = createServer()
  try {
    await once(probe.listen(options), 'listening')
    return undefined
  } catch (error) {
    return error as NodeJS.ErrnoException
  } finally {
    await new Promise((resolve) => probe.close(resolve))
  }
}

/**
 * Checks that no other program listens at a port.
 * @param port 0, any free one, needs no check
 * @throws PortInUseError that names the variable; an Error if listening fails for another reason
 */
export const assertFreePort = async (variable: string, host: string, port: number): Promise<void> => {
  const error = port === 0 ? undefined : await tryListening({ host, port })
  if (error) {
    throw error.code === 'EADDRINUSE' ? new PortInUseError(variable, port) : error
  }
}
