import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parse } from 'yaml'
import { metricsRegistry } from '../../libs/platform/src/observability/instruments.js'
import { needing } from '../support/needing.js'
import { stepsIn } from '../support/steps.js'
import { createWorld, eventually, type World } from '../support/world.js'
import { root } from './support/compose-model.js'

const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const folder = 'deploy/monitoring'
const { groups } = parse(read(`${folder}/alerts.yml`)) as {
  groups: { rules: { alert: string; expr: string; annotations: { runbook: string } }[] }[]
}
const rules = groups.flatMap((group) => group.rules)
const { panels } = JSON.parse(read(`${folder}/dashboard.json`)) as { panels: { targets: { expr: string; legendFormat: string }[] }[] }
const documented = [...read('docs/reference/metrics.md').matchAll(/^\|(.*?)\|/gm)].flatMap(([, cell]) => cell!.match(/`(\w+)`/g) ?? [])

/** Extracts the metric names from a text. A histogram's bucket series counts as the histogram. */
const namesIn = (text: string): string[] =>
  (text.match(/\b(room_ledger|live|http|process|nodejs)_\w+/g) ?? []).map((name) => name.replace(/_bucket$/, ''))

const promtool = (args: readonly string[], input?: string): string =>
  execFileSync('promtool', args, { cwd: join(root, folder), encoding: 'utf8', input, stdio: ['pipe', 'pipe', 'pipe'] })

describe('the monitoring setup', () => {
  let world: World
  let text: string
  const metrics = async () => (await world.anonymous.get('/metrics').expect(200)).text
  beforeAll(async () => {
    world = await createWorld()
    await stepsIn(world).create('watched').set('Prefer', 'wait=10').expect(200)
    text = await eventually(metrics, (shown) => shown.includes('room_ledger_projection_lag{'))
  })
  afterAll(() => world.close())

  it.each([
    ['an alert rule', rules.map(({ expr }) => expr)],
    ['the dashboard', panels.flatMap(({ targets }) => targets.map(({ expr }) => expr))],
    ['the metrics reference', documented],
  ])('exposes every metric that %s mentions', (_, texts) => {
    const shown = new Set([...text.matchAll(/^# TYPE (\w+) /gm)].map(([, name]) => name!))
    const named = texts.flatMap(namesIn)
    expect(named.length).toBeGreaterThan(10)
    expect(named.filter((name) => !shown.has(name))).toEqual([])
  })

  it('documents every Room Ledger metric', () => {
    const shown = [...text.matchAll(/^# TYPE ((room_ledger|live)_\w+) /gm)].map(([, name]) => name!)
    expect(shown.filter((name) => !documented.includes(`\`${name}\``))).toEqual([])
  })

  it('uses only existing labels in dashboard panels', () => {
    // Prometheus adds these labels for each scrape target.
    const ofTarget = ['instance', 'job']
    const labelsOf = (name: string) => (metricsRegistry.getSingleMetric(name) as unknown as { labelNames: string[] }).labelNames
    const unknown = panels
      .flatMap(({ targets }) => targets)
      .filter(({ expr }) => namesIn(expr).length > 0)
      .flatMap(({ expr, legendFormat }) => {
        const grouped = [...expr.matchAll(/by \(([^)]+)\)/g)].flatMap(([, labels]) => labels!.split(', '))
        const named = [...legendFormat.matchAll(/{{(\w+)}}/g)].map(([, label]) => label!)
        const known = [...ofTarget, 'le', ...namesIn(expr).flatMap(labelsOf)]
        return [...grouped, ...named].filter((label) => !known.includes(label)).map((label) => [expr, label])
      })
    expect(unknown).toEqual([])
  })

  it('links every alert to a page that exists', () => {
    expect(rules.filter(({ annotations }) => !existsSync(join(root, annotations.runbook)))).toEqual([])
  })

  it('updates the callback and confirmation metrics when a room is created', () => {
    expect(text).toMatch(/^room_ledger_callback_lag_seconds_count 1$/m)
    expect(text).toMatch(/^room_ledger_confirmation_seconds_count\{kind="create-room",source="callback"\} 1$/m)
  })

  needing(['promtool'], 'promtool on metrics and alert rules', () => {
    it("passes promtool's metrics check", () => {
      // These prom-client gauges are named like counters. Their names are released and cannot change.
      const ours = text.replaceAll(/^.*nodejs_active_(handles|requests|resources)_total.*\n/gm, '')
      expect(promtool(['check', 'metrics'], ours)).toBe('')
    })

    it("passes promtool's rule check and the alert tests", () => {
      expect(promtool(['check', 'config', 'prometheus.yml'])).toContain('SUCCESS')
      expect(promtool(['test', 'rules', 'alerts.test.yml'])).toContain('SUCCESS')
    })
  })
})
