import { readFile } from 'node:fs/promises'
import { describe, expect, it } from 'vitest'
import { anomalyKinds } from '../../src/index.js'

describe('the anomaly documentation', () => {
  it('describes every anomaly kind and its events in one section', async () => {
    const anomalyPage = await readFile('docs/reference/anomalies.md', 'utf8')
    const sections = anomalyPage.split(/^## /m).slice(1)
    expect(sections.map((section) => section.split('\n')[0])).toEqual([...anomalyKinds])
    for (const section of sections) {
      for (const label of ['Meaning', 'Events', 'Possible causes', 'What to do']) {
        expect(section).toMatch(new RegExp(`^\\*\\*${label}\\.\\*\\* \\w`, 'm'))
      }
    }
  })
})
