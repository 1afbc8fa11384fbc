import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../..')

const findFiles = (pattern: string, content: RegExp, exclude: string[] = []): string[] =>
  globSync(pattern, { cwd: root, exclude }).filter((file) => content.test(readFileSync(join(root, file), 'utf8')))

it('keeps the snapshots of rooms out of the rules', () => {
  // A timeline segment has a snapshot of its own, which is unrelated to compaction.
  const exempt = ['libs/room/src/compaction/**', 'libs/room/src/history/segments/**', 'libs/room/src/index.ts']

  expect(findFiles('libs/room/src/**/*.ts', /snapshot|compacted|compaction|FullHistoryRequired/i, exempt)).toEqual([])
})

it('keeps the rules that need a whole history out of the room index, whose rooms may be compacted', () => {
  expect(findFiles('libs/index/src/**/*.ts', /\b(evolveRoom|buildBroadcasts|computeRoomFlags|findRoomAnomalies)\b/)).toEqual([])
})
