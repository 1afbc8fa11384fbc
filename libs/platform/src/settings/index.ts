// Settings and other startup code. This entry point does not import Nest, which takes a second to load.
export { ApiKeysFileError, openApiKeys, parseApiKeys, type ApiKeys, type ApiKeySummary } from '../auth/api-keys.js'
export { loadOidc } from '../auth/load-oidc.js'
export { scopes } from '../routes/credential.js'
export { getLocalUrl } from './addresses.js'
export { fingerprintCredentials } from './credentials-fingerprint.js'
export { maxBodyBytes } from '../http/body-limit.js'
export { makeOutputNonBlocking } from '../logging/non-blocking-output.js'
export { escapeControlCharacters } from '../logging/escape-control-characters.js'
export { isVariableSet, isVendorConfigured, type Environment } from './environment.js'
export { listEnvWarnings, readEnvFileVariables, withEnvFile } from './env-file.js'
export {
  describeEventStore,
  findPrefixProblem,
  parseEventStoreUrl,
  invalidEventStoreUrlMessage,
  type EventStoreSettings,
} from './event-store-url.js'
export { findExposedFiles, isAccessibleToOthers } from './exposed-files.js'
export { checkDataDirectory, checkFileAccess, checkDirectoryWritable, checkSinkDirectory, isTemporaryProblem } from './file-checks.js'
export { loadSettings, readSettings, type Settings } from './load-settings.js'
export { buildProductionChecklist, type ChecklistItem } from './production-checklist.js'
export { applyProxySettings, isProxyVariable, readProxySettings } from './proxy-settings.js'
export { isHashOfWeakSecret, findSecretWeakness } from './published-secrets.js'
export {
  assertFreePort,
  getStartupExitCode,
  invalidSettingsExitCode,
  SettingsError,
  probeListenAddress,
  type SettingProblem,
} from './settings-error.js'
export { createSettingsReader } from './settings-reader.js'
export { listOverriddenSettings, listSecretFiles, selectSettings } from './setting-variables.js'
export { getFileVersion, getSettingsReportPath, type SettingsComparison, type SettingsReport } from './settings-report.js'
export { StartupSettings } from './startup-settings.js'
export { findVendorAppMismatch } from './validate-ledger-app.js'
