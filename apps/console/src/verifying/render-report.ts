import {
  buildReport,
  formatOwnerChangesCsv,
  formatVerifierMessage,
  messageCatalogs,
  type ReportLanguage,
  type ReportSection,
} from '#audit/export/verify'
import { downloadText } from '../components/download.js'
import { verifierTexts } from '../texts/verifying.js'
import type { FileVerdict } from './file-verdict.js'

// The console and the offline page share this code, so it does not use React. Strings become text nodes, and are never parsed as HTML.

const createElement = (tag: string, children: readonly (Node | string)[], className = ''): HTMLElement => {
  const element = Object.assign(document.createElement(tag), { className })
  for (const child of children) {
    element.append(child)
  }
  return element
}

const wrapEach = (tag: string, texts: readonly string[]): readonly HTMLElement[] => texts.map((text) => createElement(tag, [text]))

const createButton = (label: string, onClick: () => void): HTMLElement => {
  const button = createElement('button', [label])
  button.addEventListener('click', onClick)
  return button
}

const renderSection = ({ kind, title, table, items = [], paragraphs = [] }: ReportSection): HTMLElement => {
  const isFolded = kind === 'details'
  const section = createElement(isFolded ? 'details' : 'div', [], `report-${kind}`)
  if (title !== undefined) {
    section.append(createElement(isFolded ? 'summary' : 'h2', [title]))
  }
  if (table) {
    const header = createElement('thead', [createElement('tr', wrapEach('th', table.columns))])
    const rows = table.rows.map((row) => createElement('tr', wrapEach('td', row)))
    section.append(createElement('table', [header, createElement('tbody', rows)]))
  }
  if (items.length > 0) {
    section.append(createElement('ul', wrapEach('li', items)))
  }
  section.append(...wrapEach('p', paragraphs))
  return section
}

/** Builds the printable report. `report.css` has its styles. */
export const renderReport = (result: FileVerdict, language: ReportLanguage): HTMLElement => {
  const texts = verifierTexts[language]
  if ('failure' in result) {
    const reason = formatVerifierMessage(result.failure, messageCatalogs[language])
    return createElement('article', wrapEach('p', [texts.cannotCheck, reason]), 'verifier-report')
  }
  const { ownerChanges } = result.verdict
  const { outcome, headline, sections } = buildReport(result.verdict, language)
  const actions = createElement('p', [createButton(texts.print, () => print())], 'report-actions')
  const changes = ownerChanges?.changes
  if (changes) {
    actions.append(createButton(texts.saveCsv, () => downloadText('owner-changes.csv', 'text/csv', formatOwnerChangesCsv(changes))))
  }
  const parts = [createElement('p', [headline]), actions, ...sections.map(renderSection)]
  return createElement('article', parts, `verifier-report is-${outcome}`)
}
