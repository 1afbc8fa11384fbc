import { runChecklist } from '#ledger/checklist'
import { openStore } from '#ledger/open'
import { isVariableSet, isVendorConfigured, SettingsError, type ChecklistItem, type Environment, type Settings } from '#platform/settings'
import { formatCount, print } from '../common/run-command.js'
import { parseUrlOption } from '../common/service-client.js'
import { loadServeSettings, readEnv, readEnvWarnings, readOverrideWarnings } from '../common/settings.js'
import { checkAppliedSettings } from './check-applied-settings.js'
import { checkCallbackHolder } from './check-callback-holder.js'
import { checkCertificates } from './check-certificates.js'
import { checkConnection } from './check-connection.js'
import { checkApiKeys, checkAuditKey, checkDataDir, checkFilePermissions } from './check-files.js'
import { checkForwarding } from './check-forwarding.js'
import { checkInbox } from './check-inbox.js'
import { checkIssuer } from './check-issuer.js'
import { checkRecentGap } from './check-recent-gap.js'
import { checkRetentionPause } from './check-retention-pause.js'
import { matchesCheckpoints } from './check-signing.js'
import { checkRetention } from './check-retention.js'
import { checkProxy } from './check-proxy.js'
import { checkRunningService } from './check-running-service.js'
import { checkEventStore, checkStoreConnection } from './check-store.js'
import { checkClock, checkVendor } from './check-vendor.js'
import {
  type DoctorFinding,
  createErrorFinding,
  formatFinding,
  createNoteFinding,
  createOkFinding,
  createSkippedFinding,
} from './finding.js'
import { withholdApproval } from './withhold-approval.js'

const openStepTopic = 'production'

/** A recommendation is a note rather than an error, because leaving it open may be a deliberate choice. */
const toChecklistFindings = ({ id, ok, isUrgent, detail }: ChecklistItem): readonly DoctorFinding[] => {
  const topic = id.replaceAll('-', ' ')
  if (ok) {
    return detail === undefined ? [] : [createOkFinding(topic, detail)]
  }
  return [isUrgent ? createErrorFinding(topic, detail ?? id) : createNoteFinding(openStepTopic, detail ?? id)]
}

/** Only EventStoreDB knows of the backups that other machines have made. A store that cannot be read is reported by the other checks. */
const checkProductionChecklist = async (settings: Settings): Promise<readonly DoctorFinding[]> => {
  const { eventStore } = settings
  const opened = eventStore.kind === 'sqlite' ? undefined : await openStore(eventStore, { retryForMs: 1_000 }).catch(() => undefined)
  const items = await runChecklist(settings, opened?.store).finally(() => opened?.store.close())
  return items.flatMap(toChecklistFindings)
}

const formatConclusion = (problemCount: number, openStepCount: number): string => {
  if (problemCount > 0) {
    return `${formatCount(problemCount, 'problem')} to fix. See docs/reference/settings.md`
  }
  return openStepCount === 0
    ? 'Nothing to fix.'
    : `The service can run, with ${formatCount(openStepCount, 'step')} remaining on the production checklist. See docs/how-to/go-to-production.md`
}

/**
 * Runs `room-ledger doctor`, which prints one line per finding. Returns exit code 1 if it finds a problem, and 0 otherwise.
 * @param options.callback also send a test callback, either to this URL or, if true, to the configured URL
 */
export const runDoctor = async ({ callback }: { readonly callback?: string | true }): Promise<number> => {
  const testTarget = typeof callback === 'string' ? parseUrlOption(['--callback', callback]) : callback
  let problemCount = 0
  let openStepCount = 0
  const report = (finding: DoctorFinding): void => {
    if (finding.verdict === 'fix') {
      problemCount += 1
    } else if (finding.verdict === 'note' && finding.topic === openStepTopic) {
      openStepCount += 1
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
  print(`\n${formatConclusion(problemCount, openStepCount)}\n`)
  return problemCount === 0 ? 0 : 1
}

/** @throws SettingsError if the settings are invalid, before any other check runs */
async function* runChecks(testTarget: string | true | undefined): AsyncGenerator<DoctorFinding> {
  yield* readEnvWarnings().map((warning) => createNoteFinding('settings', warning))
  const env = readEnv()
  yield* readOverrideWarnings().map((warning) => createNoteFinding('settings', warning))
  const inSandbox = !isVendorConfigured(env)
  const settings = loadServeSettings(env)
  const sandboxNote = '; LIVE_BASE_URL is not set, so the service will start a vendor sandbox'
  yield createOkFinding('settings', `valid${inSandbox ? sandboxNote : ''}`)
  const appliedSettings = await checkAppliedSettings(settings.dataDir, env)
  yield* appliedSettings.findings
  for await (const finding of checkInstallation(settings, env, testTarget)) {
    yield withholdApproval(finding, appliedSettings)
  }
}

async function* checkInstallation(
  settings: Settings,
  env: Environment,
  testTarget: string | true | undefined,
): AsyncGenerator<DoctorFinding> {
  const inSandbox = !isVendorConfigured(env)
  const connectionProblems = await checkStoreConnection(settings)
  const canReadStore = connectionProblems.length === 0
  yield* connectionProblems
  yield* await checkProxy(settings)
  yield* await checkCertificates(settings)
  yield checkDataDir(settings)
  yield* checkFilePermissions(settings)
  yield checkApiKeys(settings, inSandbox && !isVariableSet(env, 'API_KEYS_FILE'))
  yield* await checkIssuer(settings)
  yield checkAuditKey(settings)
  if (settings.audit.checkpointSink === undefined) {
    yield createSkippedFinding('sink', 'AUDIT_CHECKPOINT_SINK is not set, so checkpoints are stored only in the event store')
  }
  yield* checkInbox(settings)
  yield* checkCallbackHolder(settings)
  // The service's warning about a lost file must come before the store's check, which then advises a restore or cannot continue.
  yield* await checkRunningService(settings, inSandbox)
  yield* checkVendorAndCallbacks(settings, inSandbox, testTarget, canReadStore)
  if (!canReadStore) {
    yield* (await runChecklist(settings, undefined)).flatMap(toChecklistFindings)
    yield createSkippedFinding('the rest', 'signing, forwarding, and retention are not checked until the store can be opened')
    return
  }
  yield* await checkForwarding(settings)
  yield* await checkRecentGap(settings)
  yield* await checkProductionChecklist(settings)
  // These checks read the whole log, which can take minutes. Someone who is losing callbacks needs the other findings first.
  const storeFindings = await checkEventStore(settings)
  yield* storeFindings
  yield* await checkRetentionPause(settings, { inSandbox, matchesCheckpoints: matchesCheckpoints(storeFindings) })
  yield* await checkRetention(settings)
}

async function* checkVendorAndCallbacks(
  settings: Settings,
  inSandbox: boolean,
  testTarget: string | true | undefined,
  canReadStore: boolean,
): AsyncGenerator<DoctorFinding> {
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
  yield* checkConnection(settings, testTarget, canReadStore)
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
