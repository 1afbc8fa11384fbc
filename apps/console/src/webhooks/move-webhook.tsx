import { Fragment, useState } from 'react'
import { api, type Schemas } from '../api/client.js'
import { Checkbox, DialogForm, Field, SubmitButton, type FieldReader } from '../components/form.js'
import { ErrorNotice } from '../components/page.js'
import { useLatestResult } from '../components/sending.js'
import { useUiStrings } from '../preferences/preferences.js'
import { HeadersField, toHeaders } from './webhook-headers.js'

interface MoveWebhookFormProps {
  readonly webhook: Pick<Schemas['Webhook'], 'name' | 'headerNames'>
  readonly onMoved: () => void
}

/** Asks for a webhook's new URL, and moves the webhook there. */
export const MoveWebhookForm = ({ webhook: { name, headerNames }, onMoved }: MoveWebhookFormProps) => {
  const texts = useUiStrings().webhooks
  // A new key empties the fields for headers, so that no value stays on the page or goes along with the next move.
  const [fieldKey, setFieldKey] = useState(0)
  const onSuccess = (): void => {
    setFieldKey(fieldKey + 1)
    onMoved()
  }
  const mutation = api.useMutation('post', '/v1/webhooks/{name}/move', { onSuccess })
  const { data, error } = useLatestResult(mutation) ?? {}
  const move = (read: FieldReader): void => {
    const headers = toHeaders(read('headers')) ?? (read('dropsHeaders') ? {} : undefined)
    mutation.mutate({ params: { path: { name } }, body: { url: read('url'), ...(headers && { headers }) } })
  }
  return (
    <DialogForm error={error} onSubmit={move}>
      <p className="quiet">{texts.moveDetail}</p>
      <Field label={texts.newUrl} name="url" type="url" required placeholder="https://example.com/events" />
      <Fragment key={fieldKey}>
        <HeadersField label={texts.movedHeaders} />
        {headerNames.length > 0 && (
          <>
            <p className="quiet">{texts.moveHeadersDetail}</p>
            <Checkbox label={texts.dropHeaders} name="dropsHeaders" />
          </>
        )}
      </Fragment>
      <ErrorNotice error={error} />
      <div className="row">
        <SubmitButton className="second" autoFocus={false} label={texts.move} />
      </div>
      <p role="status">{data && texts.moved(data.url)}</p>
    </DialogForm>
  )
}
