import { isVendorConfigured, buildProductionChecklist, SettingsError, type Settings } from '#platform/settings'
import { print } from '../run-command.js'
import { parseUrlOption } from '../service-client.js'
import { loadServeSettings, readEnv } from '../settings.js'
import { checkConnection } from './check-connection.js'
import { checkApiKeys, checkAuditKey, checkDataDir, checkFilePermissions } from './check-files.js'
import { checkEventStore } from './check-store.js'
import { checkClock, checkVendor } from './check-vendor.js'
import { type DoctorFinding, fixFinding, formatFinding, noteFinding, okFinding, skipFinding } from './finding.js'

/** Recommendations for a service with real rooms: notes, not faults, since each can be a decision. */
export const checkProductionReadiness = (settings: Settings): readonly DoctorFinding[] =>
  buildProductionChecklist(settings).flatMap(({ detail }) => (detail === undefined ? [] : [noteFinding('production', detail)]))

/**
 * The command: prints a line for each finding. Exit code 0 when there is nothing to fix, else 1.
 * @param options.callback sends a test callback: to this address, or to the one that is configured
 */
export const runDoctor = async ({ callback }: { readonly callback?: string | true }): Promise<number> => {
  const test = typeof callback === 'string' ? parseUrlOption(['--callback', callback]) : callback
  let wrong = 0
  const say = (finding: DoctorFinding): void => {
    if (finding.verdict === 'fix') {
      wrong += 1
    }
    print(formatFinding(finding))
  }
  try {
    for await (const finding of examine(test)) {
      say(finding)
    }
  } catch (error) {
    if (error instanceof SettingsError) {
      for (const { variable, message } of error.problems) {
        say(fixFinding('settings', `${variable} ${message}`))
      }
      say(skipFinding('the rest', 'is checked when the settings can be used'))
    } else {
      say(fixFinding('doctor', `cannot continue: ${(error as Error).message}`))
    }
  }
  print(wrong === 0 ? '\nNothing to fix.\n' : `\n${wrong} to fix. Settings: docs/reference/settings.md\n`)
  return wrong === 0 ? 0 : 1
}

/** @throws SettingsError before anything else is checked */
async function* examine(test: string | true | undefined): AsyncGenerator<DoctorFinding> {
  const env = readEnv()
  const inSandbox = !isVendorConfigured(env)
  const settings = loadServeSettings(env)
  const sandbox = '; no LIVE_BASE_URL is set, so a sandbox of the vendor is started beside the service'
  yield okFinding('settings', `can be used${inSandbox ? sandbox : ''}`)
  yield checkDataDir(settings)
  yield* checkFilePermissions(settings)
  yield checkApiKeys(settings, inSandbox && !env['API_KEYS_FILE'])
  yield checkAuditKey(settings)
  if (settings.audit.checkpointSink === undefined) {
    yield skipFinding('sink', 'AUDIT_CHECKPOINT_SINK is not set: checkpoints are kept where the log is, and nowhere else')
  }
  yield* await checkEventStore(settings)
  if (inSandbox) {
    yield skipFinding('vendor', 'is the sandbox of the service')
    if (test !== undefined) {
      yield skipFinding('test', 'is for a real vendor: the sandbox gets a new callback token at each start, which only the service knows')
    }
    return
  }
  yield checkCallbacks(settings)
  yield await checkVendor(settings)
  yield await checkClock(settings)
  yield* checkConnection(settings, test)
  if (!settings.sandbox) {
    yield* checkProductionReadiness(settings)
  }
}

const checkCallbacks = ({ live: { callbackTokens, callbackPathSecret } }: Settings): DoctorFinding => {
  if (callbackTokens.length > 0) {
    return okFinding(
      'callbacks',
      `are signed; ${callbackTokens.length === 1 ? 'one token is' : `${callbackTokens.length} tokens are`} taken`,
    )
  }
  const guard =
    callbackPathSecret === undefined ? 'anyone who finds the address can send false facts' : 'only the path secret protects them'
  return okFinding('callbacks', `are taken unsigned, as LIVE_CALLBACK_UNSIGNED allows; ${guard}. Better set LIVE_CALLBACK_TOKEN`)
}
