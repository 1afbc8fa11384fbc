import type { Settings } from '#platform/settings'
import { createOkFinding, type DoctorFinding } from './finding.js'

/** Names the proxy for outbound requests, if there is one. It prints only the origin, because the URL may contain a password. */
export const describeProxy = ({ proxy }: Pick<Settings, 'proxy'>): readonly DoctorFinding[] => {
  if (!proxy) {
    return []
  }
  const { httpProxy, httpsProxy, noProxy } = proxy
  const describeRoute = (proxyUrl: string): string => (proxyUrl === '' ? 'are sent directly' : `go through ${new URL(proxyUrl).origin}`)
  const routes = `https:// requests ${describeRoute(httpsProxy || httpProxy)}, and http:// requests ${describeRoute(httpProxy)}`
  const exceptions = noProxy === '' ? 'loopback bypasses' : `loopback and NO_PROXY (${noProxy}) bypass`
  return [createOkFinding('proxy', `${routes}; ${exceptions} the proxy`)]
}
