import { verifying } from '../texts/verifying.js'
import { checkFile } from './check-file.js'
import { verdictInWords } from './verdict-in-words.js'

// The page that verifies an export without a service: `npm run verifier` makes one file of it. It verifies in its own thread, since
// another would need a second file.

const language = navigator.language.startsWith('zh') ? 'zh' : 'en'
const texts = verifying[language]
const element = <T extends HTMLElement>(selector: string): T => document.querySelector<T>(selector)!
const [form, progress, answer] = [element<HTMLFormElement>('form'), element<HTMLProgressElement>('progress'), element('[role=alert]')]

document.documentElement.lang = language
document.title = texts.verify
progress.ariaLabel = texts.verifying
for (const place of document.querySelectorAll<HTMLElement>('[data-text]')) {
  place.textContent = texts[place.dataset['text'] as keyof typeof texts]
}

const show = (lines: readonly string[], isGood = false): void => {
  answer.className = isGood ? 'verified' : ''
  answer.replaceChildren(...lines.map((line) => Object.assign(document.createElement('p'), { textContent: line })))
}

let newest = {}
// oxlint-disable-next-line typescript/no-misused-promises -- the listener catches and displays its own errors
form.addEventListener('input', async () => {
  const run = (newest = {})
  const given = new FormData(form)
  const textIn = (name: string): string | undefined => (String(given.get(name)).trim() ? String(given.get(name)) : undefined)
  const [file, key] = [given.get('file') as File, textIn('key')]
  show([])
  progress.hidden = !file.name || key === undefined
  if (!file.name || key === undefined) {
    return
  }
  const trusted = {
    keys: [key.trim()],
    checkpoint: textIn('checkpoint'),
    rotations: textIn('rotations'),
    allowUnsealed: given.has('allowUnsealed'),
  }
  try {
    const verdict = await checkFile({ file, trusted }, (bytesRead) => {
      if (run !== newest) {
        throw new Error('something else was entered')
      }
      progress.value = bytesRead / file.size
    })
    if (run === newest) {
      show(verdictInWords(verdict, language), verdict.is === 'verified')
    }
  } catch (error) {
    if (run === newest) {
      show([texts.notVerified, String(error)])
    }
  }
  if (run === newest) {
    progress.hidden = true
  }
})
form.addEventListener('submit', (event) => event.preventDefault())
