import { execFileSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { parse, parseAllDocuments } from 'yaml'

export const chartDirectory = fileURLToPath(new URL('../../../deploy/helm/room-ledger', import.meta.url))

/** Returns the chart's default memory limit, in megabytes. */
export const readChartMemoryLimitMb = (): number => {
  const { resources } = parse(readFileSync(`${chartDirectory}/values.yaml`, 'utf8')) as { resources: { limits: { memory: string } } }
  const [, amount, unit] = /^(\d+)(Mi|Gi)$/.exec(resources.limits.memory)!
  return Number(amount) * (unit === 'Gi' ? 1024 : 1)
}

/**
 * Renders the chart with `helm template`, and returns each resource by its kind.
 * @param values the content of a values file
 */
export const renderChart = (values = '', ...flags: string[]) => {
  const args = ['template', 'room-ledger', chartDirectory, '--values', '-', ...flags]
  const output = execFileSync('helm', args, { input: values, encoding: 'utf8', stdio: 'pipe' })
  const resources = parseAllDocuments(output).map((document) => document.toJS())
  return Object.fromEntries(resources.map((resource) => [resource.kind, resource]))
}
