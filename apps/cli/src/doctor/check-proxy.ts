import { describeConnectionFailure } from '#formats'
import { getBucketUrl } from '#audit'
import { findInvalidNoProxyEntries, probeTunnel, selectProxy, type ProxySettings } from '#outbound'
import type { Settings } from '#platform/settings'
import { getErrorCode } from '../common/run-command.js'
import { createErrorFinding, createOkFinding, type DoctorFinding } from './finding.js'

/** Checks that the proxy opens a tunnel to each configured target. It prints only origins, because the URLs may contain passwords. */
export const checkProxy = async (settings: Settings): Promise<readonly DoctorFinding[]> => {
  const { proxy } = settings
  if (!proxy) {
    return []
  }
  const entryProblems = findInvalidNoProxyEntries(proxy.noProxy).map(
    (entry) => `NO_PROXY: ${entry} matches no host. Write a host name, an IP address, or a range such as 10.0.0.0/8`,
  )
  const tunnelProblems = await Promise.all(listTargets(settings).map(([variable, url]) => checkTunnel(proxy, variable, url)))
  const problems = [...new Set([...entryProblems, ...tunnelProblems])].filter((problem) => problem !== undefined)
  return problems.length > 0 ? problems.map((problem) => createErrorFinding('proxy', problem)) : [describeProxy(proxy)]
}

/** Lists the HTTP servers that the settings name. */
export const listTargets = ({
  live,
  audit: { checkpointSink, s3 },
  oidc,
  tracesEndpoint,
}: Settings): readonly (readonly [variable: string, url: string])[] =>
  Object.entries({
    LIVE_BASE_URL: [live.baseUrl],
    LIVE_CALLBACK_FORWARD_URL: live.callbackForwardUrls,
    AUDIT_CHECKPOINT_SINK: [s3 ? getBucketUrl(s3.endpoint, new URL(checkpointSink!).host).href : checkpointSink],
    OIDC_ISSUER: [oidc?.issuer],
    // Traces for an http:// collector pass through the proxy without a tunnel.
    OTEL_EXPORTER_OTLP_ENDPOINT: tracesEndpoint?.startsWith('https:') ? [tracesEndpoint] : [],
  }).flatMap(([variable, urls]) => urls.flatMap((url = '') => (/^https?:/i.test(url) ? [[variable, url] as const] : [])))

const checkTunnel = async (proxy: ProxySettings, variable: string, target: string): Promise<string | undefined> => {
  const proxyUrl = selectProxy(proxy, target)
  if (proxyUrl === undefined) {
    return undefined
  }
  const { protocol, origin, hostname } = new URL(target)
  const subject = `${protocol === 'https:' && proxy.httpsProxy ? 'HTTPS_PROXY' : 'HTTP_PROXY'}: ${new URL(proxyUrl).origin}`
  try {
    const status = await probeTunnel(proxyUrl, target)
    if (status === 200) {
      return undefined
    }
    if (status === 407) {
      return `${subject} requires valid credentials (HTTP 407). Put the user name and the percent-encoded password in the proxy's URL`
    }
    const rangeHint = proxy.noProxy.includes('/') ? '. A range in NO_PROXY applies only to URLs with an IP address' : ''
    return `${subject} does not connect to ${origin} in ${variable} (HTTP ${status}). Allow CONNECT to that host and port, or add ${hostname} to NO_PROXY${rangeHint}`
  } catch (error) {
    return `${subject} does not respond to a request for ${origin} (${describeConnectionFailure(getErrorCode(error))}). Check the proxy's URL and certificate, or add ${hostname} to NO_PROXY`
  }
}

const describeProxy = ({ httpProxy, httpsProxy, noProxy }: ProxySettings): DoctorFinding => {
  const describeRoute = (proxyUrl: string): string => (proxyUrl === '' ? 'are sent directly' : `go through ${new URL(proxyUrl).origin}`)
  const routes = `https:// requests ${describeRoute(httpsProxy || httpProxy)}, and http:// requests ${describeRoute(httpProxy)}`
  const exceptions = noProxy === '' ? 'loopback bypasses' : `loopback and NO_PROXY (${noProxy}) bypass`
  return createOkFinding('proxy', `${routes}; ${exceptions} the proxy`)
}
