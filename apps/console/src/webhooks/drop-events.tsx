/** The actions on a webhook that can drop events. */
import { useMutation } from '@tanstack/react-query'
import { api, apiClient, type Schemas } from '../api/client.js'
import { ConfirmButton } from '../components/confirm-button.js'
import { Button, ErrorNotice } from '../components/page.js'
import { SeekForm } from '../components/seek-form.js'
import { useLatestResult } from '../components/sending.js'
import { useUiStrings } from '../preferences/preferences.js'

type Webhook = Schemas['Webhook']

interface ActionProps {
  readonly webhook: Webhook
  readonly onChanged: () => void
}

/** Skips the event that blocks a room, unless it has been delivered in the meantime. */
const skipBlockingEvent = async ({ name, types }: Webhook, { roomId, position }: Webhook['waitingRooms'][number]): Promise<void> => {
  const { data, error } = await apiClient.GET('/v1/events', {
    params: { query: { after: position, limit: 1, roomId, ...(types && { types: types.join(',') }) } },
  })
  if (!data) {
    throw error
  }
  const [event] = data.events
  const skipped =
    event && (await apiClient.POST('/v1/webhooks/{name}/skip', { params: { path: { name } }, body: { cursor: event.cursor } }))
  if (skipped?.error) {
    throw skipped.error
  }
}

export const BlockedRoom = ({ webhook, room, onChanged }: ActionProps & { readonly room: Webhook['waitingRooms'][number] }) => {
  const texts = useUiStrings().webhooks
  const skip = useMutation({ mutationFn: () => skipBlockingEvent(webhook, room), onSuccess: onChanged })
  return (
    <div className="row">
      {texts.roomBlocked(room.roomId)}
      <ConfirmButton
        label={texts.skip}
        warning={texts.skipWarning(room.roomId)}
        confirmLabel={texts.confirmSkip}
        onConfirm={() => skip.mutate()}
      />
      <ErrorNotice error={useLatestResult(skip)?.error} />
    </div>
  )
}

export const SeekWebhookForm = ({ webhook, onChanged }: ActionProps) => {
  const texts = useUiStrings().webhooks
  const seek = api.useMutation('post', '/v1/webhooks/{name}/seek', { onSuccess: onChanged })
  const { error, isSuccess } = useLatestResult(seek) ?? {}
  const send = (to: string): void => seek.mutate({ params: { path: { name: webhook.name } }, body: { to } })
  return <SeekForm backlog={webhook} error={error} onSeek={send} status={isSuccess && texts.positionChanged} isSecondary />
}

export const DeleteWebhook = ({ webhook: { name }, onChanged }: ActionProps) => {
  const texts = useUiStrings().webhooks
  const remove = api.useMutation('delete', '/v1/webhooks/{name}', { onSuccess: onChanged })
  return (
    <>
      <p>{texts.deleteDetail}</p>
      <Button kind="danger" label={texts.confirmDelete(name)} onClick={() => remove.mutate({ params: { path: { name } } })} />
      <ErrorNotice error={useLatestResult(remove)?.error} />
    </>
  )
}
