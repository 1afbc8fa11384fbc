import { readInstanceFile } from '#ledger/coverage'
import type { Settings } from '#platform/settings'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** Only the service knows whether systemd passed it a socket, so this reads its latest run. */
export const checkCallbackHolder = ({ dataDir, live, sandbox }: Settings): readonly DoctorFinding[] => {
  const lacksHolder = readInstanceFile(dataDir)?.runs.at(-1)?.onKubernetes === true
  const message =
    'nothing is known to hold callbacks during a restart, so each one marks the live broadcasts. If your proxy queues them, as the shipped Caddyfile does, set PROXY_HOLDS_CALLBACKS=true. See docs/how-to/ride-out-an-outage.md'
  return lacksHolder && !live.proxyHoldsCallbacks && !sandbox ? [createNoteFinding('coverage', message)] : []
}
