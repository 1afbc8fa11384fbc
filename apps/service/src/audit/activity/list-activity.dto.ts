import { ApiProperty, IntersectionType } from '@nestjs/swagger'
import { Matches } from 'class-validator'
import { CsvFormatDto } from '../../common/dto/csv.dto.js'
import { CountDto, PageDto } from '../../common/dto/read.dto.js'
import { PeriodDto } from '../../common/dto/period.dto.js'

export class ListActivityDto extends IntersectionType(PageDto, CountDto, PeriodDto, CsvFormatDto) {
  @ApiProperty({
    type: String,
    pattern: '\\S',
    description:
      'A vendor account, a credential ID, the name of a person who signed in, or an `On-Behalf-Of` value. It must match exactly.',
  })
  @Matches(/\S/, { message: '$property must be one vendor account, credential ID, or On-Behalf-Of value' })
  person!: string
}
