import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { anomalyKinds } from '../../src/index.js'

describe('the anomaly documentation', () => {
  it('describes every anomaly kind in a section that the API reference links to', async () => {
    const anomalyPage = await readFile('docs/reference/anomalies.md', 'utf8')
    const apiReference = await readFile('docs/reference/audit-http.md', 'utf8')
    const sections = anomalyPage.split(/^## /m).slice(1)
    expect(sections.map((section) => section.split('\n')[0])).toEqual([...anomalyKinds])
    for (const section of sections) {
      for (const label of ['Meaning', 'Possible causes', 'What to do']) {
        expect(section).toMatch(new RegExp(`^\\*\\*${label}\\.\\*\\* \\w`, 'm'))
      }
    }
    for (const kind of anomalyKinds) {
      expect(apiReference).toContain(`| [\`${kind}\`](anomalies.md#${kind}) |`)
    }
  })
})
