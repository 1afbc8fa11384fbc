import { useMutation, useQueryClient } from '@tanstack/react-query'
import { api, client, type Schemas } from '../api/client.js'
import { Dialog, Field, Form } from '../parts/form.js'
import { Button, Failure } from '../parts/page.js'
import { Badge, Secret } from '../parts/small.js'
import { Time, useTexts } from '../preferences/preferences.js'

export type Webhook = Schemas['Webhook']

/** For changes of webhooks: the list is read again. */
export const useReread = () => {
  const queryClient = useQueryClient()
  return () => void queryClient.invalidateQueries({ queryKey: ['get', '/v1/webhooks'] })
}

interface ManageProps {
  readonly webhook: Webhook
  readonly onClose: () => void
}

/** Everything that can be done with one webhook. */
export const Manage = ({ webhook: { name, state, types, lastAnswers, waitingRooms }, onClose }: ManageProps) => {
  const { webhooks: texts, feed } = useTexts()
  const onSuccess = useReread()
  const params = { path: { name } }
  const pause = api.useMutation('post', '/v1/webhooks/{name}/pause', { onSuccess })
  const resume = api.useMutation('post', '/v1/webhooks/{name}/resume', { onSuccess })
  const seek = api.useMutation('post', '/v1/webhooks/{name}/seek', { onSuccess })
  const skip = useMutation({
    mutationFn: async ({ roomId, position: after }: Webhook['waitingRooms'][number]) => {
      const query = { after, limit: 1, roomId, ...(types && { types: types.join(',') }) }
      const { data, error } = await client.GET('/v1/events', { params: { query } })
      if (!data) {
        throw error
      }
      const [event] = data.events
      // It was taken a moment ago.
      if (!event) {
        return
      }
      const skipped = await client.POST('/v1/webhooks/{name}/skip', { params, body: { cursor: event.cursor } })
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
        <SendTest name={name} />
        <Button label={isActive ? feed.pause : feed.resume} onClick={() => (isActive ? pause : resume).mutate({ params })} />
        <Button label={texts.newSecret} onClick={() => secret.mutate({ params, body: {} })} />
      </div>
      <div role="status">{secret.data && <WebhookSecret secret={secret.data.secret} />}</div>
      <Failure error={[pause, resume, seek, skip, secret, remove].find(({ error }) => error)?.error} />
      <Form onSend={(read) => seek.mutate({ params, body: { to: read('to') } })}>
        <Field label={feed.seekTo} name="to" required placeholder={feed.seekDetail} />
        <button type="submit" className="second">
          {feed.seek}
        </button>
      </Form>
      {waitingRooms.map((place) => (
        <p key={place.roomId} className="row">
          {texts.waits(place.roomId)}
          <Button label={texts.skip} onClick={() => skip.mutate(place)} />
        </p>
      ))}
      {lastAnswers.length > 0 && (
        <details>
          <summary>{texts.lastAnswers}</summary>
          {lastAnswers.map((attempt) => (
            <p key={attempt.at + attempt.eventId}>
              <Answer attempt={attempt} />
            </p>
          ))}
        </details>
      )}
      <details>
        <summary>{feed.delete}</summary>
        <p>{texts.deleteDetail}</p>
        <Button kind="danger" label={texts.deleteIt(name)} onClick={() => remove.mutate({ params })} />
      </details>
    </Dialog>
  )
}

export const WebhookSecret = ({ secret }: { readonly secret: string }) => (
  <>
    <Secret secret={secret} />
    <p className="quiet">{useTexts().webhooks.secretDetail}</p>
  </>
)

/** Sends an event that nothing has happened for, and says whether the address took it. */
export const SendTest = ({ name }: { readonly name: string }) => {
  const texts = useTexts().webhooks
  const { mutate, data, error, isPending } = api.useMutation('post', '/v1/webhooks/{name}/test')
  return (
    <>
      <Button kind="main" label={texts.test} disabled={isPending} onClick={() => mutate({ params: { path: { name } } })} />
      <span role="status">
        {data && (data.ok ? texts.taken : texts.notTaken)} {data && <Answer attempt={data} />}
      </span>
      <Failure error={error} />
    </>
  )
}

/** What became of a delivery. */
export const Answer = ({ attempt: { ok, answer, at } }: { readonly attempt: Schemas['Attempt'] }) => (
  <>
    <Badge tone={ok ? 'good' : 'bad'}>{answer}</Badge>{' '}
    <span className="quiet">
      <Time at={at} />
    </span>
  </>
)
