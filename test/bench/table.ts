import { meetsTarget, median, getBaselineRatio, type Measurement } from './measurement.js'

const formatNumber = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(2)))

const formatWithUnit = (value: number, unit: Measurement['unit']): string =>
  `${formatNumber(value)}${unit === '/s' || unit === '' ? unit : ` ${unit}`}`

const formatSpread = (values: readonly number[]): string =>
  values.length < 2 ? '' : `${formatNumber(Math.min(...values))}–${formatNumber(Math.max(...values))}`

const formatTarget = (measurement: Measurement): string => {
  if (!measurement.target) {
    return ''
  }
  const bound = 'atLeast' in measurement.target ? `≥ ${measurement.target.atLeast}` : `≤ ${measurement.target.atMost}`
  return `${bound}${measurement.baseline ? '' : ` ${measurement.unit}`.trimEnd()}, ${meetsTarget(measurement) ? 'met' : 'missed'}`
}

export const formatRow = (measurement: Measurement): readonly string[] => {
  const { what, unit, values, baseline } = measurement
  const ratio = getBaselineRatio(measurement)
  return [
    what,
    ratio === undefined ? '' : ratio.toFixed(2),
    formatTarget(measurement),
    formatWithUnit(median(values), unit),
    formatSpread(values),
    baseline ? `${formatWithUnit(median(baseline.values), unit)} (${baseline.name})` : '',
  ]
}

/** Formats the results as a Markdown table, with ratios first. */
export const formatTable = (measurements: readonly Measurement[]): string => {
  const rows = [['measurement', 'ratio', 'target', 'median', 'spread', 'baseline'], ...measurements.map(formatRow)]
  const widths = rows[0]!.map((_, column) => Math.max(3, ...rows.map((cells) => cells[column]!.length)))
  const formatLine = (cells: readonly string[]): string => `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`
  return [formatLine(rows[0]!), formatLine(widths.map((width) => '-'.repeat(width))), ...rows.slice(1).map(formatLine)].join('\n')
}
