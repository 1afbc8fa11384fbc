import { openCheckpointSink } from '#audit'
import { readConsumerRegistry } from '#feed'
import { getWebhookSettings, webhookStreamNames } from '#feed/deliveries'
import type { Settings } from '#platform/settings'
import type { EventLog } from '#store'
import { toSingleLine } from '../common/run-command.js'

/** The rest of a URL may contain a secret. */
const describeHost = (name: string, url: string | undefined): string | undefined => url && `${name} (${URL.parse(url)?.origin})`

/** Names every other system that a service reaches if it starts with these settings and this ledger. */
export const describeConnections = async (settings: Settings, ledger: EventLog): Promise<string> => {
  const { audit, live, oidc, publicUrl, tracesEndpoint } = settings
  const sink = audit.checkpointSink && openCheckpointSink(audit.checkpointSink, audit.s3).name
  const webhooks = Array.from(await readConsumerRegistry(ledger, webhookStreamNames.registry), ([name, webhook]) => {
    const { url, state } = getWebhookSettings(webhook)
    return state === 'active' ? describeHost(`webhook ${name}`, url) : undefined
  })
  const connections = [
    sink && `the checkpoint sink in AUDIT_CHECKPOINT_SINK (${sink}). A second writer stops the first from signing`,
    describeHost('the vendor in LIVE_BASE_URL', live.baseUrl),
    ...webhooks,
    ...live.callbackForwardUrls.map((url) => describeHost('the forward target in LIVE_CALLBACK_FORWARD_URL', url)),
    describeHost('PUBLIC_URL, for LIVE_CALLBACK_PROBE', live.callbackProbe ? publicUrl : undefined),
    describeHost('the identity provider in OIDC_ISSUER', oidc?.issuer),
    describeHost('the trace collector in OTEL_EXPORTER_OTLP_ENDPOINT', tracesEndpoint),
  ]
  return [
    'Once it starts, the restored ledger reaches these systems, so never run it beside the original:',
    ...connections.filter((line) => line !== undefined).map((line) => `  ${toSingleLine(line)}`),
    'To start a copy safely, see "Rehearse a restore" in docs/how-to/back-up-and-restore.md.',
  ].join('\n')
}
