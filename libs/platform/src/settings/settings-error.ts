import { once } from 'node:events'
import { createServer, type ListenOptions } from 'node:net'
import { isTemporaryProblem } from './file-checks.js'

export interface SettingProblem {
  readonly variable: string
  readonly message: string
}

/** Lists all invalid settings by name. The message never contains the value of a secret. */
export class SettingsError extends Error {
  override readonly name = 'SettingsError'

  constructor(
    readonly problems: readonly SettingProblem[],
    options?: ErrorOptions,
  ) {
    const lines = problems.map(({ variable, message }) => `  ${variable} ${message}\n`)
    super(`Invalid settings:\n${lines.join('')}See docs/reference/settings.md.`, options)
  }
}

/** EX_CONFIG from sysexits.h. */
export const invalidSettingsExitCode = 78

/** Returns 78 only if a restart cannot help, because the systemd unit does not restart the service after that code. */
export const getStartupExitCode = (error: unknown): number =>
  error instanceof SettingsError && !error.problems.every(({ message }) => isTemporaryProblem(message)) ? invalidSettingsExitCode : 1

/** Thrown when a configured port is already in use. Its message is a single sentence instead of a list of problems. */
class PortInUseError extends SettingsError {
  constructor(variable: string, port: number) {
    super([{ variable, message: 'is in use' }])
    this.message = `Port ${port} is in use, so Room Ledger may already be running: stop it, or set ${variable} to a different port, or to 0 to pick a free one.`
  }
}

/** Opens a listening socket and closes it again. Returns the error if listening fails. */
export const probeListenAddress = async (options: ListenOptions): Promise<NodeJS.ErrnoException | undefined> => {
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
 * Checks that no other program is listening on a port. Port 0 selects any free port, so it needs no check.
 * @throws PortInUseError that names the variable, or the original error if listening fails for another reason.
 */
export const assertFreePort = async (variable: string, host: string, port: number): Promise<void> => {
  const error = port === 0 ? undefined : await probeListenAddress({ host, port })
  if (error) {
    throw error.code === 'EADDRINUSE' ? new PortInUseError(variable, port) : error
  }
}
