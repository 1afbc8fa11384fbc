import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, it, onTestFinished } from 'vitest'
import { listZipFiles } from '../../../libs/audit/src/export/verify/zip.js'
import { callProgram } from '../../../test/support/programs/call-program.js'

const zip = execFileSync('tar', ['-xzOf', 'test/released/1297896.tgz', './evidence.zip'])
let directory: string
const verify = (path: string) => callProgram(['verify', path], {}, directory)

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'room-ledger-evidence-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  mkdirSync(join(directory, 'evidence'))
  for (const file of await listZipFiles({ name: 'zip', size: zip.length, read: (start) => ReadableStream.from([zip.subarray(start)]) })) {
    await writeFile(join(directory, 'evidence', file.name), file.read(0))
  }
})

it.each(['evidence', 'evidence/', '.'])('verifies the extracted files in the directory %s', async (path) => {
  writeFileSync(join(directory, 'evidence/._export.ndjson'), 'Attributes from macOS')

  expect(await verify(path)).toMatchObject({ code: 0, stdout: expect.stringMatching(/^Verified/) })
})

it('fails if the extracted export was altered', async () => {
  const file = join(directory, 'evidence/export.ndjson')
  writeFileSync(file, readFileSync(file, 'utf8').replace('anna', 'anne'))

  expect(await verify('evidence')).toMatchObject({ code: 1 })
})

it('says what to pass if a directory has no export, or several', async () => {
  mkdirSync(join(directory, 'empty'))
  cpSync(join(directory, 'evidence'), join(directory, 'evidence 2'), { recursive: true })

  expect(await verify('empty')).toMatchObject({ code: 2, stderr: expect.stringContaining('Use an evidence ZIP file') })
  expect(await verify('.')).toMatchObject({ code: 2, stderr: expect.stringContaining('several exports') })
})
