import { useQueryClient } from '@tanstack/react-query'
import { api, type Schemas } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Dialog } from '../components/form.js'
import { Button, ErrorNotice } from '../components/page.js'
import { Badge, DescriptionItem, EventLink, SecretValue } from '../components/inline.js'
import { UnknownRoomWarning } from '../components/pickers.js'
import { useLatestResult } from '../components/sending.js'
import { Time, useUiStrings } from '../preferences/preferences.js'
import { getFieldLabel } from '../texts/format.js'
import { BlockedRoom, DeleteWebhook, SeekWebhookForm } from './drop-events.js'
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
  const { name, state, lastAnswers, waitingRooms } = webhook
  const { webhooks: texts, feed } = useUiStrings()
  const onSuccess = useRefetchWebhooks()
  const params = { path: { name } }
  const pause = api.useMutation('post', '/v1/webhooks/{name}/pause', { onSuccess })
  const resume = api.useMutation('post', '/v1/webhooks/{name}/resume', { onSuccess })
  const secret = api.useMutation('post', '/v1/webhooks/{name}/secret')
  const latestResults = [useLatestResult(pause), useLatestResult(resume), useLatestResult(secret)]
  const onDeleted = (): void => {
    onSuccess()
    onClose()
  }
  // A user who chooses where events go, or looks one up, must be allowed to read them.
  const canReadEvents = useHasScope()('events:read')
  const isActive = state === 'active'
  return (
    <Dialog title={name} onClose={onClose}>
      <WebhookSettings webhook={webhook} />
      <div>
        <WebhookWarnings webhook={webhook} />
      </div>
      <div className="row">
        <SendTestButton name={name} />
        {isActive && waitingRooms.length > 0 && <Button label={texts.retryNow} onClick={() => resume.mutate({ params })} />}
        <Button label={isActive ? feed.pause : feed.resume} onClick={() => (isActive ? pause : resume).mutate({ params })} />
        <Button label={texts.rotateSecret} onClick={() => secret.mutate({ params, body: {} })} />
      </div>
      <div role="status">{secret.data && <WebhookSecret secret={secret.data.secret} isRotated />}</div>
      <ErrorNotice error={latestResults.find((result) => result?.error)?.error} />
      {canReadEvents && (
        <>
          <details>
            <summary>{texts.changeUrl}</summary>
            <MoveWebhookForm webhook={webhook} onMoved={onSuccess} />
          </details>
          <details>
            <summary>{texts.headers}</summary>
            <WebhookHeadersForm webhook={webhook} onChanged={onSuccess} />
          </details>
        </>
      )}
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
      {canReadEvents &&
        waitingRooms.map((room) => (
          <BlockedRoom key={`${room.roomId} ${room.position}`} webhook={webhook} room={room} onChanged={onSuccess} />
        ))}
      <details>
        <summary>{texts.changePosition}</summary>
        <SeekWebhookForm webhook={webhook} onChanged={onSuccess} />
      </details>
      <details>
        <summary>{feed.delete}</summary>
        <DeleteWebhook webhook={webhook} onChanged={onDeleted} />
      </details>
    </Dialog>
  )
}

const WebhookSettings = ({ webhook: { url, state, waitingRooms, roomId, types, batch } }: { readonly webhook: Webhook }) => {
  const { webhooks: texts, fields, eventTypes, any } = useUiStrings()
  return (
    <dl className="pairs compact">
      <DescriptionItem name={fields.status} value={texts.stateDetails[state === 'active' && waitingRooms.length > 0 ? 'failing' : state]} />
      <DescriptionItem name={texts.shownUrl} value={url} />
      <DescriptionItem name={fields.roomId} value={roomId ?? any} />
      <DescriptionItem name={texts.shownTypes} value={types?.map((type) => getFieldLabel(eventTypes, type)).join(', ') ?? any} />
      <DescriptionItem name={texts.shownBatch} value={String(batch ?? 1)} />
    </dl>
  )
}

/** Says why the service has stopped a webhook, or why it may get no events. */
export const WebhookWarnings = ({ webhook }: { readonly webhook: Webhook }) => {
  const texts = useUiStrings().webhooks
  const { whyCode, roomId, removedKeys, absentUsers } = webhook
  const isExplained = whyCode === 'access-lost' && removedKeys.length + absentUsers.length > 0
  return (
    <>
      {removedKeys.map((id) => (
        <span key={id} className="line unsure">
          {texts.keyRemoved(id)}
        </span>
      ))}
      {absentUsers.map(({ id, expiresAt }) => (
        <span key={id} className="line unsure">
          {texts.absentUser(id)} <Time at={expiresAt} />
        </span>
      ))}
      {whyCode !== null && !isExplained && <span className="line quiet">{texts.stopCauses[whyCode]}</span>}
      {roomId !== null && <UnknownRoomWarning roomId={roomId} />}
    </>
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
  const test = api.useMutation('post', '/v1/webhooks/{name}/test')
  const { data, error } = useLatestResult(test) ?? {}
  return (
    <>
      <Button kind="main" label={texts.sendTest} onClick={() => test.mutate({ params: { path: { name } } })} />
      <span role="status">
        {data && (data.ok ? texts.delivered : texts.deliveryFailed)} {data && <DeliveryAttemptResult attempt={data} />}
      </span>
      <ErrorNotice error={error} />
    </>
  )
}

/** Shows the result and time of a delivery attempt. */
export const DeliveryAttemptResult = ({ attempt: { ok, answer, at } }: { readonly attempt: Schemas['Attempt'] }) => (
  <span className="attempt">
    <Badge tone={ok ? 'good' : 'bad'}>{useUiStrings().webhooks.answer(answer)}</Badge>{' '}
    <span className="quiet small">
      <Time at={at} isRelative />
    </span>
  </span>
)
