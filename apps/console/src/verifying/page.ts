import { evidenceFileNames } from '#audit/export/verify'
import { verifierTexts } from '../texts/verifying.js'
import { verifyFileOnThisThread } from './check-file.js'
import type { VerifyRequest } from './file-verdict.js'
import { formatVerdict } from './format-verdict.js'

// The offline verifier page, which `npm run verifier` bundles into a single HTML file. It verifies on the main thread, because a
// worker would need a second file.

const language = navigator.language.startsWith('zh') ? 'zh' : 'en'
const texts = verifierTexts[language]
const element = <T extends HTMLElement>(selector: string): T => document.querySelector<T>(selector)!
const [form, progress, output] = [element<HTMLFormElement>('form'), element<HTMLProgressElement>('progress'), element('[role=alert]')]

document.documentElement.lang = language
document.title = texts.verify
progress.ariaLabel = texts.verifying
for (const placeholder of document.querySelectorAll<HTMLElement>('[data-text]')) {
  placeholder.textContent = texts[placeholder.dataset['text'] as keyof typeof texts]
}

const show = (lines: readonly string[], isVerified = false): void => {
  output.className = isVerified ? 'verified' : ''
  output.replaceChildren()
  for (const line of lines) {
    output.append(Object.assign(document.createElement('p'), { textContent: line }))
  }
}

/** Returns undefined until the form has an export and a key. What the user typed takes precedence over the files of an evidence download. */
const readForm = async (): Promise<VerifyRequest | undefined> => {
  const formData = new FormData(form)
  const files = formData.getAll('file') as File[]
  const findFile = (fileName: string): File | undefined => files.find(({ name }) => name === fileName)
  const readField = async (field: string, fileName: string): Promise<string | undefined> =>
    String(formData.get(field)).trim() || findFile(fileName)?.text()
  const file = findFile(evidenceFileNames.export) ?? files[0]!
  const key = await readField('key', evidenceFileNames.key)
  if (!file.name || key === undefined) {
    return undefined
  }
  const checkpoint = await readField('checkpoint', evidenceFileNames.earlierCheckpoint)
  const rotations = await readField('rotations', evidenceFileNames.rotations)
  return { file, trusted: { keys: [key], checkpoint, rotations, allowUnsealed: formData.has('allowUnsealed') } }
}

let latestRun = {}
// oxlint-disable-next-line typescript/no-misused-promises -- the listener catches and displays its own errors
form.addEventListener('input', async () => {
  const run = (latestRun = {})
  show([])
  progress.hidden = true
  try {
    const request = await readForm()
    if (!request || run !== latestRun) {
      return
    }
    progress.hidden = false
    const verdict = await verifyFileOnThisThread(request, (bytesRead) => {
      if (run !== latestRun) {
        throw new Error('Verification was canceled because the input changed.')
      }
      progress.value = bytesRead / request.file.size
    })
    if (run === latestRun) {
      show(formatVerdict(verdict, language), verdict.is === 'verified')
    }
  } catch (error) {
    if (run === latestRun) {
      show([texts.notVerified, String(error)])
    }
  }
  if (run === latestRun) {
    progress.hidden = true
  }
})
form.addEventListener('submit', (event) => event.preventDefault())
