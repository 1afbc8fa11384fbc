import { useMutation } from '@tanstack/react-query'
import { Link } from '@tanstack/react-router'
import { ShieldCheck, Upload } from 'lucide-react'
import { useLayoutEffect, useRef, useState, type ComponentProps } from 'react'
import { apiClient } from '../api/client.js'
import { Checkbox, Field, Form, createFieldReader } from '../components/form.js'
import { ErrorNotice, Section } from '../components/page.js'
import { type Language, usePageStrings, usePreferences } from '../preferences/preferences.js'
import { auditPageTexts } from '../texts/audit-pages.js'
import { verifierTexts } from '../texts/verifying.js'
import type { FileVerdict } from '../verifying/file-verdict.js'
import { renderReport } from '../verifying/render-report.js'
import { verifyInWorker } from '../verifying/verify-file.js'

/** Fetches the ledger's public keys and the signed key rotation statements that link each key to its successor. */
const fetchLedgerKeys = async () => {
  const { data, error } = await apiClient.GET('/v1/audit/public-keys')
  if (!data) {
    throw error
  }
  return { keys: data.items.map(({ vkey }) => vkey), rotations: JSON.stringify(data) }
}

/** Verifies an export in the browser, without uploading the file. */
export const ExportVerifier = () => {
  const { language } = usePreferences()
  const [auditTexts, texts] = [usePageStrings(auditPageTexts).audit, verifierTexts[language]]
  const [progress, setProgress] = useState(0)
  const abortController = useRef(new AbortController())
  const { mutate, data, error, isPending, reset } = useMutation({
    mutationFn: async (form: FormData) => {
      abortController.current.abort()
      abortController.current = new AbortController()
      const key = createFieldReader(form)('key')
      const trusted = {
        ...(key ? { keys: [key] } : await fetchLedgerKeys()),
        checkpoint: createFieldReader(form)('checkpoint') ? String(form.get('checkpoint')) : undefined,
        allowUnsealed: form.has('allowUnsealed'),
      }
      const request = { files: form.getAll('file') as File[], checkpointFile: form.get('checkpointFile') as File, trusted }
      return verifyInWorker(request, setProgress, abortController.current.signal)
    },
  })
  const verify = (element: HTMLFormElement): void => {
    const form = new FormData(element)
    return (form.get('file') as File).name ? mutate(form) : reset()
  }
  // If the user selects the same path again, Chromium fires `cancel`, although the file may have changed. React ignores that event.
  const verifyOnCancel = (element: HTMLFormElement) => {
    const listener = (): void => verify(element)
    element.addEventListener('cancel', listener)
    return () => element.removeEventListener('cancel', listener)
  }
  return (
    <Section
      title={texts.verify}
      description={texts.verifyDetail}
      actions={
        <Link className="button plain" to="/audit/integrity">
          <ShieldCheck />
          {auditTexts.tabs.integrity}
        </Link>
      }
    >
      <Form ref={verifyOnCancel} onChange={({ currentTarget }) => verify(currentTarget)} className="stack screen-only">
        <DropZone label={texts.exportToVerify} name="file" accept=".zip,.ndjson,.csv,.txt,.json" hint={auditTexts.chooseExport} />
        <DropZone label={texts.keptCheckpoint} name="checkpointFile" hint={auditTexts.chooseCheckpoint} />
        <details>
          <summary>{texts.options}</summary>
          <div className="stack">
            <label>
              {auditTexts.publicKey}
              <textarea name="key" rows={3} />
            </label>
            <label>
              {texts.olderCheckpoint}
              <textarea name="checkpoint" rows={6} />
            </label>
            <Checkbox label={texts.allowUnsealed} name="allowUnsealed" />
          </div>
        </details>
      </Form>
      {isPending && <progress value={progress} max={1} aria-label={texts.verifying} />}
      <ErrorNotice error={error} />
      {data && <Verdict verdict={data} language={language} />}
    </Section>
  )
}

const DropZone = ({ hint, ...field }: ComponentProps<typeof Field> & { readonly hint: string }) => {
  const [fileName, setFileName] = useState<string>()
  return (
    <div className="drop-zone">
      <Field {...field} type="file" onChange={({ target }) => setFileName(target.files?.[0]?.name)} />
      {/* This text replaces the browser's own, which is not in the console's language. */}
      <p aria-hidden="true">
        <Upload />
        <span className="cut">{fileName ?? hint}</span>
      </p>
    </div>
  )
}

const Verdict = ({ verdict, language }: { readonly verdict: FileVerdict; readonly language: Language }) => {
  const container = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => container.current?.replaceChildren(renderReport(verdict, language)), [verdict, language])
  return <div role="alert" ref={container} />
}
