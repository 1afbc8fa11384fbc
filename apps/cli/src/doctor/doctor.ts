import { namesVendor, productionChecklist, SettingsError, type Settings } from '#platform/settings'
import { print } from '../run-command.js'
import { addressOf } from '../service.js'
import { loadAsServed, readEnv } from '../settings.js'
import { checkConnection } from './check-connection.js'
import { checkApiKeys, checkAuditKey, checkDataDir, checkModes } from './check-files.js'
import { checkStore } from './check-store.js'
import { checkClock, checkVendor } from './check-vendor.js'
import { type Finding, fix, lineOf, note, ok, skip } from './finding.js'

/** Recommendations for a service with real rooms: notes, not faults, since each can be a decision. */
export const checkProduction = (settings: Settings): readonly Finding[] =>
  productionChecklist(settings).flatMap(({ detail }) => (detail === undefined ? [] : [note('production', detail)]))

/**
 * The command: prints a line for each finding. Exit code 0 when there is nothing to fix, else 1.
 * @param options.callback sends a test callback: to this address, or to the one that is configured
 */
export const doctor = async ({ callback }: { readonly callback?: string | true }): Promise<number> => {
  const test = typeof callback === 'string' ? addressOf(['--callback', callback]) : callback
  let wrong = 0
  const say = (finding: Finding): void => {
    if (finding.verdict === 'fix') wrong += 1
    print(lineOf(finding))
  }
  try {
    for await (const finding of examine(test)) say(finding)
  } catch (error) {
    if (error instanceof SettingsError) {
      for (const { variable, message } of error.problems) say(fix('settings', `${variable} ${message}`))
      say(skip('the rest', 'is checked when the settings can be used'))
    } else say(fix('doctor', `cannot continue: ${(error as Error).message}`))
  }
  print(wrong === 0 ? '\nNothing to fix.\n' : `\n${wrong} to fix. Settings: docs/reference/settings.md\n`)
  return wrong === 0 ? 0 : 1
}

/** @throws SettingsError before anything else is checked */
async function* examine(test: string | true | undefined): AsyncGenerator<Finding> {
  const env = readEnv()
  const inSandbox = !namesVendor(env)
  const settings = loadAsServed(env)
  const sandbox = '; no LIVE_BASE_URL is set, so a sandbox of the vendor is started beside the service'
  yield ok('settings', `can be used${inSandbox ? sandbox : ''}`)
  yield checkDataDir(settings)
  yield* checkModes(settings)
  yield checkApiKeys(settings, inSandbox && !env['API_KEYS_FILE'])
  yield checkAuditKey(settings)
  if (settings.audit.checkpointSink === undefined)
    yield skip('sink', 'AUDIT_CHECKPOINT_SINK is not set: checkpoints are kept where the log is, and nowhere else')
  yield* await checkStore(settings)
  if (inSandbox) {
    yield skip('vendor', 'is the sandbox of the service')
    if (test !== undefined)
      yield skip('test', 'is for a real vendor: the sandbox gets a new callback token at each start, which only the service knows')
    return
  }
  yield checkCallbacks(settings)
  yield await checkVendor(settings)
  yield await checkClock(settings)
  yield* checkConnection(settings, test)
  if (!settings.sandbox) yield* checkProduction(settings)
}

const checkCallbacks = ({ live: { callbackTokens, callbackPathSecret } }: Settings): Finding => {
  if (callbackTokens.length > 0)
    return ok('callbacks', `are signed; ${callbackTokens.length === 1 ? 'one token is' : `${callbackTokens.length} tokens are`} taken`)
  const guard =
    callbackPathSecret === undefined ? 'anyone who finds the address can send false facts' : 'only the path secret protects them'
  return ok('callbacks', `are taken unsigned, as LIVE_CALLBACK_UNSIGNED allows; ${guard}. Better set LIVE_CALLBACK_TOKEN`)
}
