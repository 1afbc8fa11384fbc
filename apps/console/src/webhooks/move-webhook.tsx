import { api } from '../api/client.js'
import { DialogForm, Field } from '../components/form.js'
import { ErrorNotice } from '../components/page.js'
import { useUiStrings } from '../preferences/preferences.js'

interface MoveWebhookFormProps {
  readonly name: string
  readonly onMoved: () => void
}

/** Asks for a webhook's new URL, and moves the webhook there. */
export const MoveWebhookForm = ({ name, onMoved }: MoveWebhookFormProps) => {
  const texts = useUiStrings().webhooks
  const { mutate, data, error, isPending } = api.useMutation('post', '/v1/webhooks/{name}/move', { onSuccess: onMoved })
  return (
    <DialogForm error={error} onSubmit={(read) => mutate({ params: { path: { name } }, body: { url: read('url') } })}>
      <p className="quiet">{texts.moveDetail}</p>
      <Field label={texts.newUrl} name="url" type="url" required placeholder="https://example.com/events" />
      <ErrorNotice error={error} />
      <div className="row">
        <button type="submit" className="second" disabled={isPending}>
          {texts.move}
        </button>
      </div>
      <p role="status">{data && texts.moved(data.url)}</p>
    </DialogForm>
  )
}
