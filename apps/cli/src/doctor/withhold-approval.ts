import type { AppliedSettings } from './check-applied-settings.js'
import { createNoteFinding, type DoctorFinding } from './finding.js'

/** The settings that a check approves when it passes, by the check's topic. */
const settingsByTopic: Readonly<Record<string, RegExp>> = {
  'API keys': /^API_KEYS_FILE$/,
  'audit key': /^AUDIT_SIGNING_KEY_FILE$/,
  'audit log': /^EVENT_STORE_/,
  callbacks: /^LIVE_CALLBACK_(TOKEN|UNSIGNED|PATH_SECRET)/,
  connection: /^(PUBLIC_URL|LIVE_CALLBACK_PATH_SECRET)/,
  projections: /^EVENT_STORE_/,
  proxy: /^(HTTPS?|NO)_PROXY/i,
  retention: /^RETENTION_/,
  'sign-in': /^OIDC_ISSUER$/,
  signing: /^(AUDIT_SIGNING_KEY_FILE|LEDGER_ORIGIN)$/,
  sink: /^AUDIT_(CHECKPOINT_SINK|S3_)/,
  store: /^EVENT_STORE_/,
  vendor: /^LIVE_(BASE_URL|SDK_APP_ID|ADMIN_ACCOUNT|SECRET_KEY)/,
}

/** Turns a passed check into a note if it has used a setting that the running service does not use. */
export const withholdApproval = (finding: DoctorFinding, { findings, differingNames }: AppliedSettings): DoctorFinding => {
  const { verdict, topic, message } = finding
  if (verdict !== 'ok') {
    return finding
  }
  if (findings.some((applied) => applied.verdict === 'fix')) {
    return createNoteFinding(topic, `with the new settings: ${message}`)
  }
  const names = differingNames.filter((name) => settingsByTopic[topic]?.test(name))
  return names.length === 0 ? finding : createNoteFinding(topic, `with another ${names.join(', ')} than the service uses: ${message}`)
}
