import { withBasePath } from './client.js'

/** Returns the URL of a list as a CSV file, with the byte order mark by which Excel recognizes UTF-8. Empty parameters are left out, but `false` is a filter. */
export const buildCsvUrl = (path: string, params: object): string => {
  const entries = Object.entries({ ...params, format: 'csv', bom: true }).flatMap(([name, value]) =>
    value || value === false ? [[name, String(value)]] : [],
  )
  return withBasePath(`${path}?${new URLSearchParams(entries)}`)
}

/** Returns the URL of an audit export as `csv` or `ndjson`. */
export const buildExportUrl = (format: string, filter: Readonly<Record<string, string>>): string => {
  const path = '/v1/audit/export'
  return format === 'csv' ? buildCsvUrl(path, filter) : withBasePath(`${path}?${new URLSearchParams({ ...filter, format })}`)
}
