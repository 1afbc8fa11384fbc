import { meetsTarget, median, getBaselineRatio, type Measurement } from './measurement.js'

const digits = (value: number): string => (value >= 100 ? Math.round(value).toLocaleString('en') : String(Number(value.toPrecision(2))))

const withUnit = (value: number, unit: Measurement['unit']): string => `${digits(value)}${unit === '/s' || unit === '' ? unit : ` ${unit}`}`

const spread = (values: readonly number[]): string =>
  values.length < 2 ? '' : `${digits(Math.min(...values))}–${digits(Math.max(...values))}`

const target = (figure: Measurement): string => {
  if (!figure.target) {
    return ''
  }
  const bound = 'atLeast' in figure.target ? `≥ ${figure.target.atLeast}` : `≤ ${figure.target.atMost}`
  return `${bound}${figure.baseline ? '' : ` ${figure.unit}`.trimEnd()}, ${meetsTarget(figure) ? 'met' : 'missed'}`
}

const row = (figure: Measurement): readonly string[] => {
  const { what, unit, values, baseline } = figure
  const ratio = getBaselineRatio(figure)
  return [
    what,
    ratio === undefined ? '' : ratio.toFixed(2),
    target(figure),
    withUnit(median(values), unit),
    spread(values),
    baseline ? `${withUnit(median(baseline.values), unit)} (${baseline.name})` : '',
  ]
}

/** Formats the results as a Markdown table, with ratios first. */
export const formatTable = (figures: readonly Measurement[]): string => {
  const rows = [['measurement', 'ratio', 'target', 'median', 'spread', 'baseline'], ...figures.map(row)]
  const widths = rows[0]!.map((_, column) => Math.max(3, ...rows.map((cells) => cells[column]!.length)))
  const line = (cells: readonly string[]): string => `| ${cells.map((cell, column) => cell.padEnd(widths[column]!)).join(' | ')} |`
  return [line(rows[0]!), line(widths.map((width) => '-'.repeat(width))), ...rows.slice(1).map(line)].join('\n')
}
