import { readdir, readFile } from 'node:fs/promises'
import { beforeAll, describe, expect, it } from 'vitest'

const sourceDirectory = 'libs/platform/src/settings'

describe('docs/reference/settings.md', () => {
  let code: string
  let rows: readonly string[]
  beforeAll(async () => {
    const files = await readdir(sourceDirectory)
    code = (await Promise.all(files.map((file) => readFile(`${sourceDirectory}/${file}`, 'utf8')))).join('\n')
    rows = (await readFile('docs/reference/settings.md', 'utf8')).split('\n').filter((line) => line.startsWith('| `'))
  })
  const findRow = (variable: string): string =>
    rows.find((row) => row.split('|')[1]!.includes(`\`${variable}\``)) ?? `no row for ${variable}`

  it('documents exactly the variables that the service reads', () => {
    const variablesInCode = new Set([...code.matchAll(/'(PORT|HOST|SANDBOX|[A-Z]+_[A-Z_]+)'/g)].map(([, name]) => name!))
    expect(variablesInCode.size).toBeGreaterThan(25)
    const documentedVariables = rows.flatMap((row) => [...row.split('|')[1]!.matchAll(/`([A-Z_]+)`/g)].map(([, name]) => name!))
    expect(documentedVariables.toSorted()).toEqual([...variablesInCode].toSorted())
  })

  it('gives the default and the limits of each numeric setting', () => {
    const numericSettings = [...code.matchAll(/(?:integer|decimal)\('([A-Z_]+)', ([\d_]+), ([\d_]+), ([\d_]+)\)/g)]
    expect(numericSettings.length).toBeGreaterThan(5)
    for (const [, name, defaultValue, min, max] of numericSettings.map((match) => match.map((part) => part.replaceAll(/(\d)_/g, '$1')))) {
      // An empty cell stands for 0, which turns the feature off.
      const defaultCell = findRow(name!).split('|')[2]!.trim() || '0'
      // Leaving RECONCILE_RATE unset differs from setting its default, so its description has the number.
      const documentedDefaults = defaultCell === 'unset' ? /unset, the rate is (\d+)/.exec(findRow(name!))![1]! : defaultCell
      expect(documentedDefaults.split(', ')).toContain(defaultValue)
      expect(findRow(name!)).toContain(`${min}–${max}`)
    }
  })

  it.each([
    ['LIVE_CALLBACK_PATH_SECRET', '128'],
    ['LIVE_CALLBACK_PATH_SECRET', '`. _ ~ = + -`'],
    ['CORS_ORIGINS', '`*`'],
    ['OIDC_ISSUER', '`https://`'],
    ['LEDGER_ORIGIN', 'without `https://`'],
    ['AUDIT_CHECKPOINT_SINK', '`https://`'],
    ['AUDIT_SIGNING_KEY_FILE', 'required with EventStoreDB'],
    ['LIVE_CALLBACK_TOKEN', '`LIVE_CALLBACK_UNSIGNED=allow`'],
  ])('documents the restrictions on %s (expected text: %s)', (variable, rule) => {
    expect(findRow(variable)).toContain(rule)
  })
})
