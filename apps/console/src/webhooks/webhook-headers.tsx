import { useState } from 'react'
import { parseHeaderLines } from '#formats'
import { api, type Schemas } from '../api/client.js'
import { ConfirmButton } from '../components/confirm-button.js'
import { DialogForm, MultilineField, SubmitButton } from '../components/form.js'
import { ErrorNotice } from '../components/page.js'
import { useLatestResult } from '../components/sending.js'
import { useUiStrings } from '../preferences/preferences.js'

/** A field for lines of `Name: value`. A browser's spelling check could send them to its maker. */
export const HeadersField = ({ label, required }: { readonly label: string; readonly required?: boolean }) => {
  const { webhooks: texts, fieldErrors } = useUiStrings()
  const validate = (field: HTMLTextAreaElement): void => {
    const result = parseHeaderLines(field.value)
    const isMissing = required && toHeaders(field.value) === undefined
    if ('problem' in result) {
      field.setCustomValidity(texts.headerProblems[result.problem](result.line))
    } else {
      field.setCustomValidity(isMissing ? fieldErrors.required : '')
    }
  }
  return (
    <MultilineField
      label={label}
      name="headers"
      required={required}
      placeholder="Authorization: Bearer …"
      autoComplete="off"
      autoCapitalize="off"
      spellCheck={false}
      onInput={({ currentTarget }) => validate(currentTarget)}
    />
  )
}

/** Returns the headers of a valid `HeadersField`, or undefined if it has none. */
export const toHeaders = (text: string): Readonly<Record<string, string>> | undefined => {
  const result = parseHeaderLines(text)
  return 'headers' in result && Object.keys(result.headers).length > 0 ? result.headers : undefined
}

interface WebhookHeadersFormProps {
  readonly webhook: Pick<Schemas['Webhook'], 'name' | 'headerNames'>
  readonly onChanged: () => void
}

/** Shows the names of a webhook's headers, and replaces or removes them. */
export const WebhookHeadersForm = ({ webhook: { name, headerNames }, onChanged }: WebhookHeadersFormProps) => {
  const texts = useUiStrings().webhooks
  // A new key empties the field, so that no value stays on the page.
  const [fieldKey, setFieldKey] = useState(0)
  const onSuccess = (): void => {
    setFieldKey(fieldKey + 1)
    onChanged()
  }
  const mutation = api.useMutation('post', '/v1/webhooks/{name}/headers', { onSuccess })
  const { isSuccess, error } = useLatestResult(mutation) ?? {}
  const save = (headers: Readonly<Record<string, string>> = {}): void => mutation.mutate({ params: { path: { name } }, body: { headers } })
  return (
    <DialogForm error={error} onSubmit={(read) => save(toHeaders(read('headers')))}>
      <p>{headerNames.length > 0 ? texts.headerNames(headerNames.join(', ')) : texts.noHeaders}</p>
      <p className="quiet">{texts.headersDetail}</p>
      <HeadersField key={fieldKey} label={texts.newHeaders} required />
      <ErrorNotice error={error} />
      <div className="row">
        <SubmitButton className="second" autoFocus={false} label={texts.replaceHeaders} />
        {headerNames.length > 0 && (
          <ConfirmButton
            label={texts.removeHeaders}
            warning={texts.removeHeadersWarning(headerNames.join(', '))}
            confirmLabel={texts.confirmRemoveHeaders}
            onConfirm={() => save()}
          />
        )}
      </div>
      <p role="status">{isSuccess && texts.headersSaved}</p>
    </DialogForm>
  )
}
