import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { metricsRegistry } from '../../libs/platform/src/observability/instruments.js'
import { withRequiredPrograms } from '../support/runner/required-programs.js'
import { createRoomSteps } from '../support/steps/room-steps.js'
import { createWorld, eventually, type World } from '../support/service/world.js'
import { root } from './support/compose-model.js'

const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const directory = 'deploy/monitoring'
const { groups } = parse(read(`${directory}/alerts.yml`)) as {
  groups: { rules: { alert: string; expr: string; annotations: { runbook: string } }[] }[]
}
const rules = groups.flatMap((group) => group.rules)
const { panels } = JSON.parse(read(`${directory}/dashboard.json`)) as { panels: { targets: { expr: string; legendFormat: string }[] }[] }
const documentedMetrics = [...read('docs/reference/metrics.md').matchAll(/^\|(.*?)\|/gm)].flatMap(
  ([, cell]) => cell!.match(/`(\w+)`/g) ?? [],
)

/** Extracts the metric names from a text. A histogram's bucket series counts as the histogram. */
const extractMetricNames = (text: string): string[] =>
  (text.match(/\b(room_ledger|live|http|process|nodejs)_\w+/g) ?? []).map((name) => name.replace(/_bucket$/, ''))

const runPromtool = (args: readonly string[], input?: string): string =>
  execFileSync('promtool', args, { cwd: join(root, directory), encoding: 'utf8', input, stdio: ['pipe', 'pipe', 'pipe'] })

describe('the monitoring setup', () => {
  let world: World
  let metricsText: string
  const fetchMetrics = async () => (await world.anonymous.get('/metrics').expect(200)).text
  beforeAll(async () => {
    world = await createWorld()
    await createRoomSteps(world).create('watched').set('Prefer', 'wait=10').expect(200)
    metricsText = await eventually(fetchMetrics, (body) => body.includes('room_ledger_projection_lag{'))
  })
  afterAll(() => world.close())

  it.each([
    ['an alert rule', rules.map(({ expr }) => expr)],
    ['the dashboard', panels.flatMap(({ targets }) => targets.map(({ expr }) => expr))],
    ['the metrics reference', documentedMetrics],
  ])('exposes every metric that %s mentions', (_, texts) => {
    const exposedMetrics = new Set([...metricsText.matchAll(/^# TYPE (\w+) /gm)].map(([, name]) => name!))
    const mentionedMetrics = texts.flatMap(extractMetricNames)
    expect(mentionedMetrics.length).toBeGreaterThan(10)
    expect(mentionedMetrics.filter((name) => !exposedMetrics.has(name))).toEqual([])
  })

  it('documents every Room Ledger metric', () => {
    const exposedMetrics = [...metricsText.matchAll(/^# TYPE ((room_ledger|live)_\w+) /gm)].map(([, name]) => name!)
    expect(exposedMetrics.filter((name) => !documentedMetrics.includes(`\`${name}\``))).toEqual([])
  })

  it('uses only existing labels in dashboard panels', () => {
    // Prometheus adds these labels for each scrape target.
    const targetLabels = ['instance', 'job']
    const getLabelNames = (name: string) => (metricsRegistry.getSingleMetric(name) as unknown as { labelNames: string[] }).labelNames
    const unknownLabels = panels
      .flatMap(({ targets }) => targets)
      .filter(({ expr }) => extractMetricNames(expr).length > 0)
      .flatMap(({ expr, legendFormat }) => {
        const groupingLabels = [...expr.matchAll(/by \(([^)]+)\)/g)].flatMap(([, labels]) => labels!.split(', '))
        const legendLabels = [...legendFormat.matchAll(/{{(\w+)}}/g)].map(([, label]) => label!)
        const knownLabels = [...targetLabels, 'le', ...extractMetricNames(expr).flatMap(getLabelNames)]
        return [...groupingLabels, ...legendLabels].filter((label) => !knownLabels.includes(label)).map((label) => [expr, label])
      })
    expect(unknownLabels).toEqual([])
  })

  it('exposes the counters that alerts watch before their first increment', () => {
    expect(metricsText).toContain('live_callbacks_total{result="failed"} 0')
    expect(metricsText).toContain('room_ledger_vendor_calls_total{api="destroy_room",outcome="configuration"} 0')
  })

  it("serves public metrics to the bundled Prometheus's placeholder key", async () => {
    const response = await world.anonymous.get('/metrics').auth(read(`${directory}/metrics-key`).trim(), { type: 'bearer' })

    expect(response.status).toBe(200)
  })

  it('links every alert to a page that exists', () => {
    expect(rules.filter(({ annotations }) => !existsSync(join(root, annotations.runbook)))).toEqual([])
  })

  it('updates the callback and confirmation metrics when a room is created', () => {
    expect(metricsText).toMatch(/^room_ledger_callback_lag_seconds_count 1$/m)
    expect(metricsText).toMatch(/^room_ledger_confirmation_seconds_count\{kind="create-room",source="callback"\} 1$/m)
  })

  withRequiredPrograms(['promtool'], 'promtool on metrics and alert rules', () => {
    it("passes promtool's metrics check", () => {
      // These default gauges are named like counters. Their names are released and cannot change.
      const checkedMetrics = metricsText.replaceAll(/^.*nodejs_active_(handles|requests|resources)_total.*\n/gm, '')
      expect(runPromtool(['check', 'metrics'], checkedMetrics)).toBe('')
    })

    it("passes promtool's rule check and the alert tests", () => {
      expect(runPromtool(['check', 'config', 'prometheus.yml'])).toContain('SUCCESS')
      expect(runPromtool(['test', 'rules', 'alerts.test.yml'])).toContain('SUCCESS')
    })
  })
})
