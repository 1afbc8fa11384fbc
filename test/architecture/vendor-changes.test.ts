import { execFile } from 'node:child_process'
import { readFile } from 'node:fs/promises'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { copyRepositoryWith } from './copy-repository.js'

const eventsFile = 'libs/room/src/events/events.ts'
const rulesFile = 'libs/room/src/validation/event-rules.ts'
const projects = [
  'tsconfig.check.json',
  'apps/console/tsconfig.check.json',
  'libs/store/dialect',
  'libs/store/dialect/tsconfig.owner-trail.json',
]

const insertAfter = async (file, line, addition) => ({ [file]: (await readFile(file, 'utf8')).replace(line, `${line}\n${addition}`) })

const listRejectedFiles = async (changedFiles, checkedProjects = projects) => {
  const cwd = await copyRepositoryWith(changedFiles)
  const outputs = await Array.fromAsync(checkedProjects, (project) =>
    promisify(execFile)(process.execPath, ['node_modules/typescript-7/bin/tsc', '-p', project], { cwd }).catch((error) => error),
  )
  return [...new Set(outputs.flatMap(({ stdout }) => stdout.match(/^[\w./-]+(?=\(\d+,\d+\): error)/gm) ?? []))]
}

const addRoomField = (type) => insertAfter(eventsFile, 'export interface RoomInfo {', `readonly planted?: ${type}`)

it('names the places that a new room field needs', async () => {
  expect(await listRejectedFiles(await addRoomField('string | null'))).toEqual(
    expect.arrayContaining([rulesFile, 'libs/live-engine/src/room-info.ts', 'apps/console/src/texts/common.ts']),
  )
})

it("names the console's form once a command can set a new field", async () => {
  const files = await insertAfter('libs/client/src/generated/schema.ts', '    UpdateRoomBody: {', 'planted?: string')

  expect(await listRejectedFiles(files, ['apps/console/tsconfig.check.json'])).toEqual(['apps/console/src/commands/dialogs.tsx'])
})

it('names the places that a new fact needs', async () => {
  const fact = "| { readonly type: 'Planted'; readonly data: { readonly roomId: string; readonly member: string } }"

  expect(await listRejectedFiles(await insertAfter(eventsFile, 'export type Fact =', fact))).toEqual(
    expect.arrayContaining([
      rulesFile,
      'libs/room/src/events/fact-types.ts',
      'libs/room/src/state/evolve-life.ts',
      'libs/room/src/history/history.ts',
      'libs/store/src/projections/room-history.js',
      'libs/store/src/projections/owner-trail.js',
      'apps/console/src/texts/events.ts',
      'apps/console/src/events/describe-event.ts',
    ]),
  )
})

it.each([
  ['accepts free text that can be null', 'string | null', "optional(stringOrNull('free-text'))", []],
  ['rejects a string whose rule has no kind', 'string', 'optional(number)', [rulesFile]],
  ['rejects free text that an erasure could not set to null', 'string', "optional(string('free-text'))", [rulesFile]],
  ['rejects a rule that would invalidate the events without the field', 'string', "string('other')", [rulesFile]],
])('%s', async (_title, type, rule, rejectedFiles) => {
  const files = {
    ...(await addRoomField(type)),
    ...(await insertAfter(rulesFile, 'RulesFor<RoomInfo> = {', `planted: ${rule},`)),
    'rules.json': JSON.stringify({ extends: './tsconfig.check.json', include: [rulesFile] }),
  }

  expect(await listRejectedFiles(files, ['rules.json'])).toEqual(rejectedFiles)
})
