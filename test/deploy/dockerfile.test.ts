import { globSync, readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { root } from './support/compose-model.js'

const read = (file: string): string => readFileSync(join(root, file), 'utf8')
const dockerfile = read('Dockerfile').replace(/\\\n\s*/g, '')
const stages = dockerfile.split(/^(?=FROM )/m).slice(1)
const finalStage = stages.at(-1)!
const { dependencies, engines } = JSON.parse(read('package.json')) as Record<'dependencies' | 'engines', Record<string, string>>

describe('the Docker image', () => {
  it("pins one release of the project's major version of Node", () => {
    const baseImages = [...dockerfile.matchAll(/^FROM (\S+)/gm)].map(([, image]) => image!)
    const stageNames = [...dockerfile.matchAll(/ AS (\w+)$/gm)].map(([, name]) => name!)
    const major = engines['node']!.replace('>=', '')
    expect([...new Set(baseImages.filter((image) => !stageNames.includes(image)))]).toEqual([
      expect.stringMatching(new RegExp(`^node:${major}\\.\\d+\\.\\d+-bookworm-slim$`)),
    ])
  })

  it('contains the build output and production dependencies, but no build tools', () => {
    expect(stages.length).toBeGreaterThan(2)
    expect(finalStage).not.toMatch(/npm|COPY \. /)
    expect(stages.find((stage) => stage.includes('AS dependencies'))).toContain('npm ci --omit=dev')
  })

  it('includes every package that the programs import at runtime', () => {
    // Browser code is bundled together with its dependencies.
    const browserSources = ['apps/console/**', 'libs/audit/src/crypto/browser.ts']
    const imports = globSync('{apps,libs}/*/src/**/*.ts', { cwd: root, exclude: browserSources }).flatMap((file) =>
      [...read(file).matchAll(/^(?:import|export) (?!type )(?:[\w*{][\w\s,{}*$]* from )?'([@\w][\w@/.-]*(?::\w+)?[\w/]*)'$/gm)].map(
        ([, name]) => name!,
      ),
    )
    const packages = new Set(imports.filter((name) => !isBuiltin(name)).map((name) => /^(@[^/]+\/)?[^/]+/.exec(name)![0]))
    expect(packages.size).toBeGreaterThan(10)
    expect([...packages].filter((name) => !(name in dependencies))).toEqual([])
  })

  it('runs as a non-root user and starts Node without a shell', () => {
    expect(finalStage).toMatch(/^USER [1-9]\d*:[1-9]\d*$/m)
    for (const instruction of ['ENTRYPOINT', 'CMD']) {
      const instructionArgs = new RegExp(`^${instruction} (.*)$`, 'm').exec(finalStage)![1]!
      expect(JSON.parse(instructionArgs)).toEqual(expect.arrayContaining([expect.any(String)]))
    }
    expect(finalStage).toMatch(/^HEALTHCHECK .*CMD \["node", .*\/health\/live/m)
  })

  it('copies only files that .dockerignore allows', () => {
    const allowedPaths = read('.dockerignore')
      .split('\n')
      .filter((line) => line.startsWith('!'))
      .map((line) => line.slice(1))
    const copiedPaths = [...dockerfile.matchAll(/^COPY (?!--from)(.*) \S+$/gm)].flatMap(([, names]) => names!.split(' '))
    expect(copiedPaths.filter((name) => !allowedPaths.includes(name))).toEqual([])
    expect(allowedPaths.filter((name) => !copiedPaths.includes(name))).toEqual([])
  })
})
