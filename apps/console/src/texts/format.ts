// Share one formatter, because creating one costs more than rendering a table row.
export const { format: formatNumber } = new Intl.NumberFormat('en')
export const pluralize = (count: number, singular: string, plural: string): string =>
  `${formatNumber(count)} ${count === 1 ? singular : plural}`

export const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
