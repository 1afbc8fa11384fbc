import { useMutation } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { client } from '../api/client.js'
import { Check, Field, Form, readerOf } from '../parts/form.js'
import { Failure, Lines, Notice, Section } from '../parts/page.js'
import { usePreferences, useTexts, type Language } from '../preferences/preferences.js'
import { verifying } from '../texts/verifying.js'
import { verdictInWords } from '../verifying/verdict-in-words.js'
import { verifyFile, type FileVerdict } from '../verifying/verify-file.js'

/** The keys of this ledger, as verifier strings, with the statements that lead from one to the next. */
const ownKeys = async () => {
  const { data, error } = await client.GET('/v1/audit/public-keys')
  if (!data) {
    throw error
  }
  return { keys: data.items.map(({ vkey }) => vkey), rotations: JSON.stringify(data) }
}

/** Verifies a file in the browser: it is sent nowhere. */
export const VerifyExport = () => {
  const { language } = usePreferences()
  const [words, texts] = [useTexts().audit, verifying[language]]
  const [share, setShare] = useState(0)
  const running = useRef(new AbortController())
  const { mutate, data, error, isPending } = useMutation({
    mutationFn: async (form: FormData) => {
      running.current.abort()
      running.current = new AbortController()
      const key = readerOf(form)('key')
      const trusted = {
        ...(key ? { keys: [key] } : await ownKeys()),
        checkpoint: readerOf(form)('checkpoint') ? String(form.get('checkpoint')) : undefined,
        allowUnsealed: form.has('allowUnsealed'),
      }
      return verifyFile(form.get('file') as File, trusted, (read, total) => setShare(read / total), running.current.signal)
    },
  })
  const verify = (form: FormData) => (form.get('file') as File).name && mutate(form)
  return (
    <Section title={texts.verify}>
      <p className="quiet">{texts.verifyDetail}</p>
      <Form onChange={({ currentTarget }) => verify(new FormData(currentTarget))} className="stack">
        <Field label={texts.exportToVerify} type="file" name="file" accept=".ndjson,.csv,.txt,.json" />
        <details>
          <summary>{texts.options}</summary>
          <div className="stack">
            <label>
              {words.otherKey}
              <textarea name="key" rows={3} />
            </label>
            <label>
              {texts.olderCheckpoint}
              <textarea name="checkpoint" rows={6} />
            </label>
            <Check label={texts.allowUnsealed} name="allowUnsealed" />
          </div>
        </details>
      </Form>
      {isPending && <progress value={share} max={1} aria-label={texts.verifying} />}
      <Failure error={error} />
      {data && <Verdict verdict={data} language={language} />}
    </Section>
  )
}

const Verdict = ({ verdict, language }: { readonly verdict: FileVerdict; readonly language: Language }) => {
  const [title, ...details] = verdictInWords(verdict, language)
  return (
    <Notice role="alert" title={title!} tone={verdict.is === 'verified' ? 'good' : 'bad'}>
      <Lines of={details} />
    </Notice>
  )
}
