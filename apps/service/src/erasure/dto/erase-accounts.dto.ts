import { ApiProperty, ApiSchema, OmitType } from '@nestjs/swagger'
import { ArrayMaxSize, ArrayNotEmpty, IsArray, ValidateBy } from 'class-validator'
import { isSingleLine } from '#formats'
import { erasureLimits } from '#ledger'
import { EraseAccountDto } from './erase-account.dto.js'

const { accountBytes, listLength } = erasureLimits

const isAccount = (value: unknown): boolean =>
  typeof value === 'string' && value !== '' && isSingleLine(value) && Buffer.byteLength(value) <= accountBytes

@ApiSchema({ name: 'ErasureListBody' })
export class EraseAccountsDto extends OmitType(EraseAccountDto, ['account']) {
  @ApiProperty({
    type: String,
    isArray: true,
    minItems: 1,
    maxItems: listLength,
    description: `The vendor accounts to erase, in order. Each has at most ${accountBytes} bytes.`,
  })
  @ValidateBy(
    {
      name: 'isAccount',
      validator: {
        validate: isAccount,
        defaultMessage: () => `each value in $property must be a string of 1 to ${accountBytes} bytes without control characters`,
      },
    },
    { each: true },
  )
  @ArrayMaxSize(listLength)
  @ArrayNotEmpty()
  @IsArray()
  accounts: string[]
}
