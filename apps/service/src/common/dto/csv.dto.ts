import { applyDecorators } from '@nestjs/common'
import { ValidateBy } from 'class-validator'
import type { CsvIdStyle } from '#formats'
import { OptionalEnum } from './optional-field.js'
import { QueryBoolean } from './query-fields.js'

const RequiresCsv = (): PropertyDecorator =>
  ValidateBy({
    name: 'requiresCsv',
    validator: {
      validate: (_value, context) => (context!.object as CsvFormatDto).format === 'csv',
      defaultMessage: () => '$property can be used only with format=csv',
    },
  })

export const QueryCsvIds = (): PropertyDecorator =>
  applyDecorators(
    OptionalEnum(
      ['spreadsheet', 'plain'],
      '`spreadsheet` (the default) writes an ID that resembles a number or a date as `="0042"`, so that it opens unchanged. `plain` writes `0042`, for programs. Both guard against formulas. CSV only.',
    ),
    RequiresCsv(),
  )

/** The parameters of a list that can also be downloaded as CSV. */
export class CsvFormatDto {
  @OptionalEnum(['json', 'csv'], '`json` (the default) returns one page. `csv` returns all matches as one file.')
  format?: 'json' | 'csv'

  @RequiresCsv()
  @QueryBoolean('Starts the CSV file with a byte order mark, so that Excel reads it as UTF-8.')
  bom?: boolean

  @QueryCsvIds()
  ids?: CsvIdStyle
}
