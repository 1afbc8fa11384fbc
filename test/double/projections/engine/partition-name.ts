import { ProjectionFault } from './fault.js'

/**
 * Converts the result of `partitionBy` to a partition name. Anything but a string or number returns `null`, which skips the event.
 * @throws ProjectionFault for an empty string, as EventStoreDB does
 */
export const toPartitionName = (value: unknown): string | null => {
  if (typeof value === 'number') {
    return formatNumber(value)
  }
  if (value === '') {
    throw new ProjectionFault('partitionBy() gave an empty text')
  }
  return typeof value === 'string' ? value : null
}

/** Formats a number as .NET does in EventStoreDB, such as 1E+17 or 1E-05. */
const formatNumber = (number: number): string => {
  if (Object.is(number, -0)) {
    return '-0'
  }
  if (!Number.isFinite(number)) {
    return String(number)
  }
  const [mantissa, exponent] = number.toExponential().split('e')
  const power = Number(exponent)
  if (power >= -4 && power < 17) {
    return String(number)
  }
  return `${mantissa}E${power < 0 ? '-' : '+'}${String(Math.abs(power)).padStart(2, '0')}`
}
