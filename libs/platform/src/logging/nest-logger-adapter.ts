import type { LoggerService } from '@nestjs/common'
import type { Level, Logger } from 'pino'

/** Sends Nest's own messages to pino. Nest's `log` level is mapped to `debug`, because Nest announces every module and route at startup. */
export class NestLoggerAdapter implements LoggerService {
  constructor(private readonly logger: Logger) {}

  log(message: unknown, ...details: unknown[]): void {
    this.write('debug', message, details)
  }

  warn(message: unknown, ...details: unknown[]): void {
    this.write('warn', message, details)
  }

  error(message: unknown, ...details: unknown[]): void {
    this.write('error', message, details)
  }

  /** Nest passes the context as the last argument. */
  private write(level: Level, message: unknown, details: readonly unknown[]): void {
    const context = details.at(-1)
    if (message instanceof Error) {
      this.logger[level]({ context, err: message }, message.message)
    } else {
      this.logger[level]({ context }, String(message))
    }
  }
}
