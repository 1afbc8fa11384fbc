import type { AppliedSettings } from './check-applied-settings.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** Maps the topic of a check to the names of the settings that its result depends on. */
const settingsByTopic: Readonly<Record<string, RegExp>> = {
  'API keys': /^API_KEYS_FILE$/,
  'audit key': /^AUDIT_SIGNING_KEY_FILE$/,
  'audit log': /^EVENT_STORE_/,
  callbacks: /^LIVE_CALLBACK_(TOKEN|UNSIGNED|PATH_SECRET)/,
  certificate: /^PUBLIC_URL$/,
  connection: /^(PUBLIC_URL|LIVE_RECORD_ON_AIR|LIVE_CALLBACK_(KEEP|PATH_SECRET|TOKEN))/,
  projections: /^EVENT_STORE_/,
  proxy: /^(HTTPS?|NO)_PROXY/i,
  retention: /^RETENTION_/,
  'sign-in': /^(OIDC_ISSUER|(HTTPS?|NO)_PROXY)/i,
  signing: /^(AUDIT_SIGNING_KEY_FILE|LEDGER_ORIGIN|EVENT_STORE_)/,
  sink: /^(AUDIT_CHECKPOINT_SINK|AUDIT_S3_|LEDGER_ORIGIN|EVENT_STORE_)/,
  store: /^EVENT_STORE_/,
  test: /^PUBLIC_URL$/,
  vendor: /^(LIVE_(BASE_URL|SDK_APP_ID|ADMIN_ACCOUNT|SECRET_KEY)|(HTTPS?|NO)_PROXY)/i,
}

/**
 * Turns an `ok` finding into a note if it may not hold for the running service. The checks use `doctor`'s own settings, which differ from
 * the service's until a pending restart, or if the two environments differ.
 */
export const withholdApproval = (finding: DoctorFinding, { findings, differingNames }: AppliedSettings): DoctorFinding => {
  const { verdict, topic, message } = finding
  if (verdict !== 'ok') {
    return finding
  }
  const needsRestart = findings.some((applied) => applied.verdict === 'fix')
  if (needsRestart) {
    return createNoteFinding(topic, `with the new settings: ${message}`)
  }
  const names = differingNames.filter((name) => settingsByTopic[topic]?.test(name))
  return names.length === 0 ? finding : createNoteFinding(topic, `the service may use another ${names.join(', ')}: ${message}`)
}
