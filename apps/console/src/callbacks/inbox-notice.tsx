import { api } from '../api/client.js'
import { useHasScope } from '../api/session.js'
import { Notice } from '../components/page.js'
import { Time, useUiStrings } from '../preferences/preferences.js'

/** Tells an administrator that callbacks are waiting for the store. Renders nothing if the inbox is empty. */
export const InboxNotice = () => {
  const texts = useUiStrings().callbacks
  const inbox = api.useQuery('get', '/v1/callbacks', {}, { enabled: useHasScope()('admin'), refetchInterval: 5_000 }).data?.inbox
  if (!inbox?.waiting) {
    return null
  }
  return (
    <Notice role="alert" tone="warn" title={texts.inboxBacklog(inbox.waiting)}>
      {texts.inboxDetail} <Time at={inbox.oldestReceivedAt} />
    </Notice>
  )
}
