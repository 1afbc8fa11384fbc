// Finds directories that import each other. dependency-cruiser's `circular` condition is not enough, because even with `scope: 'folder'`,
// it misses a cycle between a directory and a file beside it.
import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { IModule } from 'dependency-cruiser'
import ts from 'typescript'

/** For each file or directory, the siblings that it imports, each with one import as an example. */
type SiblingImports = Map<string, Map<string, string>>

export interface DirectoryCycle {
  /** The siblings that import each other, in alphabetical order. */
  readonly members: readonly string[]
  /** One import for each step of the cycle. */
  readonly imports: readonly string[]
}

/** Tests share their helpers across apps and libraries, so they are left out. */
const isSource = (path: string): boolean => /^(apps|libs)\/[^/]+\/(?!test\/)/.test(path)

const onlyReExports = (path: string): boolean =>
  ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest).statements.every(ts.isExportDeclaration)

/** Lists the imports between source files. An import of an `index.ts` that only re-exports is an import of every file behind it. */
const listImports = (root: string, modules: readonly IModule[]): (readonly [from: string, to: string])[] => {
  const targetsByFile = new Map(
    modules
      .filter(({ source }) => isSource(source))
      .map(({ source, dependencies }) => [source, dependencies.map(({ resolved }) => resolved).filter(isSource)]),
  )
  const files = [...targetsByFile.keys()]
  const barrels = new Set(files.filter((file) => basename(file) === 'index.ts' && onlyReExports(join(root, file))))
  return files
    .filter((file) => !barrels.has(file))
    .flatMap((file) => {
      const targets = new Set(targetsByFile.get(file))
      // The loop also visits the targets that it adds.
      for (const target of targets) {
        if (barrels.has(target)) {
          targetsByFile.get(target)!.forEach((reExported) => targets.add(reExported))
        }
      }
      return [...targets].filter((target) => !barrels.has(target)).map((target) => [file, target] as const)
    })
}

/** Shortens two paths to where they part: `a/b/c.ts` and `a/d/e/f.ts` become `a/b` and `a/d`. */
const toSiblings = (from: string, to: string): readonly [from: string, to: string] => {
  const [fromSegments, toSegments] = [from.split('/'), to.split('/')]
  const length = fromSegments.findIndex((segment, index) => segment !== toSegments[index]) + 1
  return [fromSegments.slice(0, length).join('/'), toSegments.slice(0, length).join('/')]
}

/** Returns the members of the shortest cycle through `start`, in the order of their imports. */
const findShortestCycle = (graph: SiblingImports, start: string): string[] | undefined => {
  const paths = new Map([[start, [start]]])
  for (const [member, path] of paths) {
    for (const target of graph.get(member)?.keys() ?? []) {
      if (target === start) {
        return path
      }
      if (!paths.has(target)) {
        paths.set(target, [...path, target])
      }
    }
  }
  return undefined
}

/**
 * Finds the cycles among the files and directories that share a parent, at any depth.
 * @param modules dependency-cruiser's result for the repository at `root`.
 */
export const findDirectoryCycles = (root: string, modules: readonly IModule[]): DirectoryCycle[] => {
  const graph: SiblingImports = new Map()
  for (const [file, target] of listImports(root, modules)) {
    if (file !== target) {
      const [from, to] = toSiblings(file, target)
      graph.set(from, (graph.get(from) ?? new Map<string, string>()).set(to, `${file} → ${target}`))
    }
  }
  const cycles = new Map<string, DirectoryCycle>()
  for (const start of graph.keys()) {
    const path = findShortestCycle(graph, start)
    if (path) {
      const members = path.toSorted()
      const imports = path.map((member, index) => graph.get(member)!.get(path[index + 1] ?? start)!)
      cycles.set(members.join(), { members, imports })
    }
  }
  return [...cycles.values()]
}
