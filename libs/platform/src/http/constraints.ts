import { ValidateBy, ValidateIf } from 'class-validator'
import { isSingleLine } from '#formats'

/** Allows a field to be omitted. Unlike `@IsOptional()`, this decorator does not skip validation for `null`, so `null` is rejected. */
export const Optional = () => ValidateIf((_, value) => value !== undefined)

/**
 * Limits the length of a string in UTF-8 bytes, because the vendor counts bytes rather than characters.
 * @example @IsString() @MaxBytes(48) roomId: string
 */
export const MaxBytes = (limit: number) =>
  ValidateBy({
    name: 'maxBytes',
    constraints: [limit],
    validator: {
      validate: (value) => typeof value === 'string' && Buffer.byteLength(value) <= limit,
      defaultMessage: () => `$property must be at most ${limit} bytes of UTF-8`,
    },
  })

export const NoControlCharacters = () =>
  ValidateBy({
    name: 'noControlCharacters',
    validator: {
      validate: (value) => typeof value === 'string' && isSingleLine(value),
      defaultMessage: () => '$property must not contain control characters',
    },
  })
