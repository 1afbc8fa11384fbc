import { isVariableSet, isVendorConfigured, buildProductionChecklist, SettingsError, type Settings } from '#platform/settings'
import { formatCount, print } from '../run-command.js'
import { parseUrlOption } from '../service-client.js'
import { loadServeSettings, readEnv, readEnvWarnings } from '../settings.js'
import { checkConnection } from './check-connection.js'
import { checkApiKeys, checkAuditKey, checkDataDir, checkFilePermissions } from './check-files.js'
import { checkInbox } from './check-inbox.js'
import { checkRetention } from './check-retention.js'
import { checkProxy } from './check-proxy.js'
import { checkReadModels } from './check-read-models.js'
import { checkEventStore } from './check-store.js'
import { checkClock, checkVendor } from './check-vendor.js'
import {
  type DoctorFinding,
  createErrorFinding,
  formatFinding,
  createNoteFinding,
  createOkFinding,
  createSkippedFinding,
} from './finding.js'

/** Lists recommendations for production. They are notes rather than errors, because each may be a deliberate choice. */
export const checkProductionReadiness = (settings: Settings): readonly DoctorFinding[] =>
  buildProductionChecklist(settings).flatMap(({ detail }) => (detail === undefined ? [] : [createNoteFinding('production', detail)]))

/**
 * Runs `room-ledger doctor`, which prints one line per finding. Returns exit code 0 if there is nothing to fix, and 1 otherwise.
 * @param options.callback also send a test callback, either to this URL or, if true, to the configured URL
 */
export const runDoctor = async ({ callback }: { readonly callback?: string | true }): Promise<number> => {
  const testTarget = typeof callback === 'string' ? parseUrlOption(['--callback', callback]) : callback
  let problemCount = 0
  const report = (finding: DoctorFinding): void => {
    if (finding.verdict === 'fix') {
      problemCount += 1
    }
    print(formatFinding(finding))
  }
  try {
    for await (const finding of runChecks(testTarget)) {
      report(finding)
    }
  } catch (error) {
    if (error instanceof SettingsError) {
      for (const { variable, message } of error.problems) {
        report(createErrorFinding('settings', `${variable} ${message}`))
      }
      report(createSkippedFinding('the rest', 'not checked until the settings are valid'))
    } else {
      report(createErrorFinding('doctor', `cannot continue: ${(error as Error).message}`))
    }
  }
  print(problemCount === 0 ? '\nNothing to fix.\n' : `\n${formatCount(problemCount, 'problem')} to fix. See docs/reference/settings.md\n`)
  return problemCount === 0 ? 0 : 1
}

/** @throws SettingsError if the settings are invalid, before any other check runs */
async function* runChecks(testTarget: string | true | undefined): AsyncGenerator<DoctorFinding> {
  yield* readEnvWarnings().map((warning) => createNoteFinding('settings', warning))
  const env = readEnv()
  const inSandbox = !isVendorConfigured(env)
  const settings = loadServeSettings(env)
  const sandboxNote = '; LIVE_BASE_URL is not set, so the service will start a vendor sandbox'
  yield createOkFinding('settings', `valid${inSandbox ? sandboxNote : ''}`)
  yield* await checkProxy(settings)
  yield checkDataDir(settings)
  yield* checkFilePermissions(settings)
  yield checkApiKeys(settings, inSandbox && !isVariableSet(env, 'API_KEYS_FILE'))
  yield checkAuditKey(settings)
  if (settings.audit.checkpointSink === undefined) {
    yield createSkippedFinding('sink', 'AUDIT_CHECKPOINT_SINK is not set, so checkpoints are stored only in the event store')
  }
  yield* checkInbox(settings)
  yield* await checkEventStore(settings)
  yield* await checkReadModels(settings)
  yield* await checkRetention(settings)
  if (inSandbox) {
    yield createSkippedFinding('vendor', 'not checked: the service uses its sandbox')
    if (testTarget !== undefined) {
      yield createSkippedFinding(
        'test',
        'requires a real vendor: the sandbox gets a new callback token on each start, and only the service knows it',
      )
    }
    return
  }
  yield checkCallbackAuthentication(settings)
  yield await checkVendor(settings)
  yield await checkClock(settings)
  yield* checkConnection(settings, testTarget)
  if (!settings.sandbox) {
    yield* checkProductionReadiness(settings)
  }
}

const checkCallbackAuthentication = ({ live: { callbackTokens, callbackPathSecret } }: Settings): DoctorFinding => {
  if (callbackTokens.length > 0) {
    return createOkFinding('callbacks', `signatures are required (${formatCount(callbackTokens.length, 'token')} accepted)`)
  }
  const risk = callbackPathSecret === undefined ? 'anyone who finds the URL can forge them' : 'only the path secret protects them'
  return createOkFinding(
    'callbacks',
    `LIVE_CALLBACK_UNSIGNED allows unsigned callbacks, and ${risk}. Set LIVE_CALLBACK_TOKEN to require signatures`,
  )
}
