import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { findFilesContaining } from '../support/checks/file-search.js'
import type { LoggedEvent } from './model/callback.js'
import { checkExtends } from './model/checkpoints.js'
import { checkCoverage } from './model/coverage.js'
import { ensure, ensureEqual } from './model/invariants.js'
import { dayMs } from './model/model.js'
import { checkBroadcasts, checkViewsMatchLog, toRoomState } from './model/views.js'
import { read, readExport, readList, readViews, toRoomPath, untilFinished, verifyExportText } from './reading.js'
import { clock } from './simulation/clock.js'
import type { Instance } from './simulation/instance.js'
import { checkDeniedWrites } from './steps/denials.js'
import { checkKeyChanges, checkWebhooksOfRemovedKeys } from './steps/keys.js'
import { passDays } from './steps/operations.js'
import { consume } from './steps/readers.js'
import { listRepeatable, reconcile, retryCommands } from './steps/traffic.js'
import { checkMovingWebhook } from './steps/webhooks.js'
import type { System } from './system.js'

/** Waits until every inbox is empty and every erasure is done. Gifts keep arriving while there is a backlog. */
const waitForBacklogs = (system: System): Promise<void> =>
  untilFinished(async () => {
    for (const instance of system.instances) {
      const { waiting } = (await read(instance, '/v1/callbacks')).inbox
      if (waiting > 0) {
        await system.deliver(system.vendor.sendGift('hall'), instance)
      }
      ensure('finishes', waiting === 0, `${waiting} callbacks are in the inbox`)
    }
    const erasures = system.model.erasures.size > 0 ? (await read(system.instances[0], '/v1/erasures')).items : []
    ensure(
      'finishes',
      erasures.every(({ status }) => status === 'done'),
      'An erasure is running',
    )
    for (const { erasureId, account } of system.model.erasures) {
      ensure('decisionsLast', !erasureId || erasures.some((item) => item.erasureId === erasureId), `The erasure of ${account} is gone`)
    }
  })

const readLog = async (system: System, instance: Instance) => {
  const log = await readExport(instance)
  ensure('finishes', log, 'The export is not available')
  checkExtends(log!.leaves, system.checkpoint)
  system.checkpoint = log!.checkpoint
  system.model.observeLog(log!.events)
  await system.auditor.audit(log!)
  return log!
}

const checkEtags = async ({ statesByEtag, model }: System, instance: Instance, events: readonly LoggedEvent[]): Promise<void> => {
  for (const roomId of new Set(events.flatMap(({ data }) => data.roomId ?? []))) {
    const { status, headers, body } = await instance.call('GET', toRoomPath(roomId))
    if (status === 200) {
      const key = `${roomId} with the ETag ${headers.etag}`
      const state = toRoomState(body)
      ensureEqual('etagsDiffer', state, statesByEtag.get(key) ?? state, key)
      statesByEtag.set(key, state)
      model.checkNamesNobodyErased(body, 'A room')
    }
  }
}

/** Waits for the steps in flight and the work that they caused, and compares the log with the model. */
export const checkSettled = async (system: System, instance: Instance): Promise<void> => {
  await system.finishStepsInFlight()
  await clock.sleep(100)
  await waitForBacklogs(system)
  const { events } = await untilFinished(() => readLog(system, instance))
  await checkEtags(system, instance, events)
  // No erasure or import may have changed anybody's figures.
  const broadcasts = await untilFinished(() => readList(instance, '/v1/broadcasts'))
  checkBroadcasts({ broadcasts }, system.model)
  system.model.checkNamesNobodyErased(broadcasts, 'A broadcast')
}

/** Looks for the names of finished erasures while other work is in flight. Other invariants must wait until the ledger has settled. */
export const checkErasedNames = async ({ model }: System, instance: Instance): Promise<void> => {
  if (!instance.isHealthy || model.finalErasures.length === 0) {
    return
  }
  const { items = [] } = (await instance.call('GET', '/v1/erasures')).body ?? {}
  const finishedIds = new Set(items.filter(({ status }) => status === 'done').map(({ erasureId }) => erasureId))
  for (const path of ['/v1/broadcasts?limit=500', '/v1/events?limit=500']) {
    const { status, text } = await instance.call('GET', path)
    for (const { account } of model.finalErasures.filter(({ erasureId }) => finishedIds.has(erasureId))) {
      ensure('staysErased', status !== 200 || !text.includes(account), `${path} names ${account}: ${text}`)
    }
  }
}

/** With two instances, the model does not know whose inbox has a callback. */
export const checkDuringFault = async ({ inInbox, instances }: System): Promise<void> => {
  const [callback] = inInbox
  if (!callback || instances.length > 1) {
    return
  }
  for (const path of ['/v1/broadcasts/summary?by=owner', '/v1/owner-changes', `${toRoomPath(callback.life.roomId)}/owners`]) {
    const { status, body } = await instances[0].call('GET', path)
    ensure('admitsDoubt', status !== 200 || body.inboxBacklog > 0, `${path} does not mention the backlog`)
  }
}

const checkDecisions = async ({ model, webhooks }: System, instance: Instance): Promise<void> => {
  const holds = (await read(instance, '/v1/legal-holds')).items
  for (const { holdId, status, target } of model.holds.filter((hold) => hold.status !== 'unknown')) {
    const hold = holds.find((item) => item.holdId === holdId)
    ensureEqual('decisionsLast', hold && (hold.releasedAt ? 'released' : 'active'), status, `The hold on ${JSON.stringify(target)}`)
  }
  const listedWebhooks = (await read(instance, '/v1/webhooks')).items
  for (const [name, status] of webhooks) {
    const webhook = listedWebhooks.find((item) => item.name === name)
    ensure('decisionsLast', status === 'unknown' || status === (webhook ? 'active' : 'removed'), `The webhook ${name} is not ${status}`)
  }
  ensureEqual('decisionsLast', (await read(instance, '/v1/audit/restores')).items.length, model.restoreCount, 'The number of restores')
}

const selectRoomEvents = (events: readonly LoggedEvent[]): LoggedEvent[] => events.filter(({ stream }) => /^(room|onAir)-/.test(stream))

const checkJobsFinished = async ({ model }: System, instance: Instance, events: readonly LoggedEvent[]): Promise<void> => {
  for (const { status, kind, roomId } of await readList(instance, '/v1/operations')) {
    ensure('finishes', status === 'confirmed' || status === 'rejected', `${kind} of ${roomId} is ${status}`)
  }
  for (const { roomId, status } of model.mayHaveHolds ? [] : await readList(instance, '/v1/rooms')) {
    const isOld = events.every(
      ({ stream, metadata }) => stream !== `room-${roomId}` || !(Date.parse(metadata.occurredAt) > model.cutoff - dayMs),
    )
    ensure('finishes', status === 'active' || !isOld, `Retention has not emptied ${roomId}`)
  }
}

/** Reads the views of all instances between two equal readings of the log, so that no background job can explain a difference. */
const checkViews = (system: System) =>
  untilFinished(async () => {
    const { instances, model } = system
    const log = await readLog(system, instances[0])
    const events = selectRoomEvents(log.events)
    await checkJobsFinished(system, instances[0], events)
    const allViews = await Promise.all(instances.map(readViews))
    const laterLog = await readLog(system, instances.at(-1)!)
    ensure('finishes', isDeepStrictEqual(selectRoomEvents(laterLog.events), events), 'The log keeps changing')
    const [views] = allViews
    ensureEqual('viewsAgree', allViews.at(-1), views, 'The views of the second instance')
    checkViewsMatchLog(views, log.events)
    checkBroadcasts(views, model)
    await checkDeniedWrites(instances.at(-1)!, log.events)
    model.checkNamesNobodyErased(views, 'A view')
    await verifyExportText(log.text, system.auditor.trust)
    return { events, views }
  })

/** Offers the ledger everything that it has seen before, which must undo nothing that happened since. */
const repeatEverything = async (system: System, instance: Instance): Promise<void> => {
  system.log('everything is repeated')
  await retryCommands.run(system, instance, {})
  await reconcile.run(system, instance, {})
  await checkSettled(system, instance)
  for (const callback of listRepeatable(system).filter(({ status }) => status !== 'absent')) {
    await system.deliver(callback, instance)
  }
  await checkSettled(system, instance)
}

/** Ends all faults, lets retention run once more, and checks every invariant. */
export const checkEnd = async (system: System): Promise<void> => {
  const [instance] = system.instances
  for (const faulty of system.faults.keys()) {
    await system.endFault(faulty)
  }
  await checkSettled(system, instance)
  await untilFinished(() => checkDecisions(system, instance))
  if (system.receiver) {
    await checkMovingWebhook(system, instance)
  }
  await untilFinished(() => checkKeyChanges(system, instance))
  await untilFinished(() => checkWebhooksOfRemovedKeys(instance))
  await untilFinished(async () => checkCoverage(await readList(instance, '/v1/coverage'), system.model, system.firstFaultAt))
  await repeatEverything(system, instance)
  if (system.model.retentionScope) {
    await passDays.run(system, instance, { days: 1.1 })
    await checkSettled(system, instance)
  }
  // An instance learns of another's run, and of a start that a corrected clock has moved, with the next report.
  await clock.sleep(3_000)
  const outagesBefore = await listOutageStarts(instance)
  const before = await checkViews(system)
  await consume.run(system, instance, {})

  system.log('rebuild')
  await instance.stop()
  for (const { account } of system.engine === 'sqlite' ? system.model.finalErasures : []) {
    ensureEqual('staysErased', findFilesContaining(instance.dataDir, account), [], `The files that contain ${account}`)
  }
  rmSync(join(instance.dataDir, 'derived'), { recursive: true })
  if (system.backend) {
    system.settings['LIVE_CALLBACK_FORWARD_URL'] = system.backend.getUrl()
  }
  await instance.start()
  const after = await checkViews(system)
  if (isDeepStrictEqual(after.events, before.events)) {
    // The service may report a gap for lost callbacks between `before` and `after`. That changes `overlapsGap`, but adds no exported event.
    const hasNewOutage = (await listOutageStarts(instance)).some((from) => !outagesBefore.includes(from))
    const [actual, expected] = [after, before].map(({ views }) => (hasNewOutage ? withoutGapMarks(views) : views))
    ensureEqual('viewsAgree', actual, expected, 'The views after a rebuild')
  }
  if (system.backend) {
    await untilFinished(async () => checkForwarded(after.events, system.backend.acceptedBodies))
  }
}

const listOutageStarts = async (instance: Instance): Promise<string[]> =>
  (await untilFinished(() => readList(instance, '/v1/coverage'))).flatMap(({ cause, from }) => (cause === 'not-arriving' ? [from] : []))

const withoutGapMarks = (views: object): object =>
  JSON.parse(JSON.stringify(views, (key, value) => (key === 'overlapsGap' ? undefined : value)))

/** An imported or erased callback has no request, and is not forwarded. */
const checkForwarded = (events, acceptedBodies: ReadonlySet<string>): void => {
  const callbacks = events.flatMap(({ metadata }) => metadata.callback ?? [])
  const missingBodies = callbacks.filter(({ request, body }) => request && !acceptedBodies.has(body)).map(({ body }) => body)
  ensureEqual('finishes', missingBodies, [], 'The callbacks that the backend lacks')
}
