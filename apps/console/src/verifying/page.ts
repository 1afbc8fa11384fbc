import { verifierTexts } from '../texts/verifying.js'
import { verifyFileOnThisThread } from './check-file.js'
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
  output.replaceChildren(...lines.map((line) => Object.assign(document.createElement('p'), { textContent: line })))
}

let latestRun = {}
// oxlint-disable-next-line typescript/no-misused-promises -- the listener catches and displays its own errors
form.addEventListener('input', async () => {
  const run = (latestRun = {})
  const formData = new FormData(form)
  const readField = (name: string): string | undefined => (String(formData.get(name)).trim() ? String(formData.get(name)) : undefined)
  const [file, key] = [formData.get('file') as File, readField('key')]
  show([])
  progress.hidden = !file.name || key === undefined
  if (!file.name || key === undefined) {
    return
  }
  const trusted = {
    keys: [key.trim()],
    checkpoint: readField('checkpoint'),
    rotations: readField('rotations'),
    allowUnsealed: formData.has('allowUnsealed'),
  }
  try {
    const verdict = await verifyFileOnThisThread({ file, trusted }, (bytesRead) => {
      if (run !== latestRun) {
        throw new Error('Verification was canceled because the input changed.')
      }
      progress.value = bytesRead / file.size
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
