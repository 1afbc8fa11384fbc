import { Inject } from '@nestjs/common'
import { Command, CommandHandler, type ICommandHandler } from '@nestjs/cqrs'
import type { CallbackImporter, ImportOptions, ImportResult } from '#ledger'
import { invalidFieldProblem } from '#platform'
import { CALLBACK_IMPORTER } from '../../tokens.js'

export class ImportCallbacksCommand extends Command<readonly ImportResult[]> {
  constructor(
    readonly lines: readonly string[],
    readonly options: ImportOptions,
  ) {
    super()
  }
}

/** Imports historical callbacks, and returns one result per input line. */
@CommandHandler(ImportCallbacksCommand)
export class ImportCallbacksHandler implements ICommandHandler<ImportCallbacksCommand> {
  constructor(@Inject(CALLBACK_IMPORTER) private readonly importLines: CallbackImporter) {}

  async execute({ lines, options }: ImportCallbacksCommand): Promise<readonly ImportResult[]> {
    if (options.lineNumbers && options.lineNumbers.length !== lines.length) {
      throw invalidFieldProblem('lineNumbers', 'must have one number for each line')
    }
    return this.importLines(lines, options)
  }
}
