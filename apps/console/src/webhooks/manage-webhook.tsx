import { useMutation, useQueryClient } from '@tanstack/react-query'
import { api, apiClient, type Schemas } from '../api/client.js'
import { Dialog, Field, Form } from '../components/form.js'
import { Button, ErrorNotice } from '../components/page.js'
import { Badge, EventLink, SecretValue } from '../components/inline.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { MoveWebhookForm } from './move-webhook.js'
import { WebhookHeadersForm } from './webhook-headers.js'

export type Webhook = Schemas['Webhook']

/** Returns a function that refetches the webhook list after a change. */
export const useRefetchWebhooks = () => {
  const queryClient = useQueryClient()
  return () => void queryClient.invalidateQueries({ queryKey: ['get', '/v1/webhooks'] })
}

interface ManageWebhookDialogProps {
  readonly webhook: Webhook
  readonly onClose: () => void
}

/** A dialog for managing a webhook. The remedies for a failing receiver come first, and the actions that drop events last. */
export const ManageWebhookDialog = ({ webhook, onClose }: ManageWebhookDialogProps) => {
  const { name, state, types, lastAnswers, waitingRooms } = webhook
  const { webhooks: texts, feed } = useUiStrings()
  const onSuccess = useRefetchWebhooks()
  const params = { path: { name } }
  const pause = api.useMutation('post', '/v1/webhooks/{name}/pause', { onSuccess })
  const resume = api.useMutation('post', '/v1/webhooks/{name}/resume', { onSuccess })
  const seek = api.useMutation('post', '/v1/webhooks/{name}/seek', { onSuccess })
  const skip = useMutation({
    mutationFn: async ({ roomId, position: after }: Webhook['waitingRooms'][number]) => {
      const query = { after, limit: 1, roomId, ...(types && { types: types.join(',') }) }
      const { data, error } = await apiClient.GET('/v1/events', { params: { query } })
      if (!data) {
        throw error
      }
      const [event] = data.events
      // The event was delivered in the meantime, so there is nothing to skip.
      if (!event) {
        return
      }
      const skipped = await apiClient.POST('/v1/webhooks/{name}/skip', { params, body: { cursor: event.cursor } })
      if (skipped.error) {
        throw skipped.error
      }
    },
    onSuccess,
  })
  const secret = api.useMutation('post', '/v1/webhooks/{name}/secret')
  const remove = api.useMutation('delete', '/v1/webhooks/{name}', { onSuccess })
  const isActive = state === 'active'
  return (
    <Dialog title={name} onClose={onClose}>
      <div className="row">
        <SendTestButton name={name} />
        {isActive && waitingRooms.length > 0 && <Button label={texts.retryNow} onClick={() => resume.mutate({ params })} />}
        <Button label={isActive ? feed.pause : feed.resume} onClick={() => (isActive ? pause : resume).mutate({ params })} />
        <Button label={texts.rotateSecret} onClick={() => secret.mutate({ params, body: {} })} />
      </div>
      <div role="status">{secret.data && <WebhookSecret secret={secret.data.secret} isRotated />}</div>
      <ErrorNotice error={[pause, resume, seek, skip, secret, remove].find(({ error }) => error)?.error} />
      <details>
        <summary>{texts.changeUrl}</summary>
        <MoveWebhookForm webhook={webhook} onMoved={onSuccess} />
      </details>
      <details>
        <summary>{texts.headers}</summary>
        <WebhookHeadersForm webhook={webhook} onChanged={onSuccess} />
      </details>
      {lastAnswers.length > 0 && (
        <section aria-label={texts.recentResponses} className="stack">
          <h3>{texts.recentResponses}</h3>
          {lastAnswers.map((attempt) => (
            <p key={attempt.at + attempt.eventId}>
              <DeliveryAttemptResult attempt={attempt} />
              <span className="line quiet small">
                {texts.attemptEvents(attempt.events)}{' '}
                <EventLink eventId={attempt.eventId}>
                  <code>{attempt.eventId}</code>
                </EventLink>
              </span>
            </p>
          ))}
        </section>
      )}
      {waitingRooms.map((room) => (
        <p key={room.roomId} className="row">
          {texts.roomBlocked(room.roomId)}
          <Button label={texts.skip} onClick={() => skip.mutate(room)} />
        </p>
      ))}
      <details>
        <summary>{texts.changePosition}</summary>
        <Form onSubmit={(read) => seek.mutate({ params, body: { to: read('to') } })}>
          <Field label={feed.seekTo} name="to" required placeholder={feed.seekDetail} />
          <div className="row">
            <button type="submit" className="second">
              {feed.seek}
            </button>
          </div>
        </Form>
      </details>
      <details>
        <summary>{feed.delete}</summary>
        <p>{texts.deleteDetail}</p>
        <Button kind="danger" label={texts.confirmDelete(name)} onClick={() => remove.mutate({ params })} />
      </details>
    </Dialog>
  )
}

export const WebhookSecret = ({ secret, isRotated }: { readonly secret: string; readonly isRotated?: boolean }) => {
  const texts = useUiStrings().webhooks
  return (
    <>
      <SecretValue secret={secret} />
      <p className="quiet">
        {texts.secretDetail} {isRotated && texts.previousSecret}
      </p>
    </>
  )
}

/** A button that sends a test event to the webhook and shows whether the endpoint accepted it. */
export const SendTestButton = ({ name }: { readonly name: string }) => {
  const texts = useUiStrings().webhooks
  const { mutate, data, error, isPending } = api.useMutation('post', '/v1/webhooks/{name}/test')
  return (
    <>
      <Button kind="main" label={texts.sendTest} disabled={isPending} onClick={() => mutate({ params: { path: { name } } })} />
      <span role="status">
        {data && (data.ok ? texts.delivered : texts.deliveryFailed)} {data && <DeliveryAttemptResult attempt={data} />}
      </span>
      <ErrorNotice error={error} />
    </>
  )
}

/** Shows the result and time of a delivery attempt. */
export const DeliveryAttemptResult = ({ attempt: { ok, answer, at } }: { readonly attempt: Schemas['Attempt'] }) => (
  <>
    <Badge tone={ok ? 'good' : 'bad'}>{answer}</Badge>{' '}
    <span className="quiet small">
      <Time at={at} isRelative />
    </span>
  </>
)
