import { describeFailure, type ReportLanguage } from '#audit/export/verify'
import { verifierTexts } from '../texts/verifying.js'
import { verifyOnThisThread } from './check-file.js'
import type { FileVerdict, VerifyRequest } from './file-verdict.js'
import { renderReport } from './render-report.js'

// The offline verifier page, which `npm run verifier` bundles into a single HTML file. It verifies on the main thread, because a
// worker would need a second file.

const element = <T extends HTMLElement>(selector: string): T => document.querySelector<T>(selector)!
const [form, progress] = [element<HTMLFormElement>('form'), element<HTMLProgressElement>('progress')]
const [output, languageButton] = [element('[role=alert]'), element('#language')]

let language: ReportLanguage = navigator.language.startsWith('zh') ? 'zh' : 'en'
let result: FileVerdict | undefined
let latestRequest: VerifyRequest | undefined

const render = (): void => {
  const texts = verifierTexts[language]
  document.documentElement.lang = language
  document.title = texts.pageTitle
  progress.ariaLabel = texts.verifying
  progress.hidden = result !== undefined || !latestRequest?.files.length
  for (const placeholder of document.querySelectorAll<HTMLElement>('[data-text]')) {
    placeholder.textContent = texts[placeholder.dataset['text'] as keyof typeof texts]
  }
  try {
    output.replaceChildren(result ? renderReport(result, language) : '')
  } catch (error) {
    output.replaceChildren(renderReport({ failure: describeFailure(error) }, language))
  }
}

const readForm = (): VerifyRequest => {
  const formData = new FormData(form)
  const [key, checkpoint, rotations] = ['key', 'checkpoint', 'rotations'].map((name) => String(formData.get(name)).trim() || undefined)
  return {
    files: (formData.getAll('file') as File[]).filter(({ name }) => name),
    checkpointFile: formData.get('checkpointFile') as File,
    trusted: { keys: key === undefined ? undefined : [key], checkpoint, rotations, allowUnsealed: formData.has('allowUnsealed') },
  }
}

const verify = async (request: VerifyRequest): Promise<void> => {
  latestRequest = request
  result = undefined
  render()
  if (request.files.length === 0) {
    return
  }
  const verdict = await verifyOnThisThread(request, (value) => {
    if (request !== latestRequest) {
      throw new Error('Verification was canceled because the input changed.')
    }
    progress.value = value
  })
  if (request === latestRequest) {
    result = verdict
    render()
  }
}

// If the user selects the same path again, Chromium fires `cancel`, although the file may have changed.
for (const type of ['input', 'cancel']) {
  form.addEventListener(type, () => void verify(readForm()))
}
form.addEventListener('submit', (event) => event.preventDefault())
languageButton.addEventListener('click', () => {
  language = language === 'en' ? 'zh' : 'en'
  render()
})
render()
form.hidden = false
languageButton.hidden = false
