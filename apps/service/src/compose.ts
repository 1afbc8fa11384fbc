import { randomUUID } from 'node:crypto'
import { join } from 'node:path'
import { KeyedMutex } from '#async'
import {
  addressProblem,
  BeforeHookRelay,
  createForwarding,
  createPost,
  createWebhooks,
  forwardStreams,
  remainingAfterErasure,
  webhookStreams,
} from '#feed/deliveries'
import { createClock } from '#store'
import { createConsumers, createFeed } from '#feed'
import {
  BeforeHookRecorder,
  callbackStreams,
  createAccessLog,
  createAnomalies,
  createCallbackImport,
  createCallbackReceiver,
  createErasures,
  createImportMark,
  createQuarantine,
  createReviews,
  createFreshness,
  createOperationRunner,
  createPageMemory,
  createRetention,
  createRoomLedger,
  createSettlement,
} from '#ledger'
import { createCallbackReader, maxQueueMs } from '#live-engine'
import { addressHere, inTime, type ApiKeys, type Settings } from '#platform'
import { projectionDefinitions } from '#store/projections'
import { isPlausible } from '#room'
import { checkpointStream, createAuditor, openCheckpointStream } from '#audit'
import type { Adapters, Log } from './startup/adapters.js'
import { createLineSender } from './audit/export/send-lines.js'
import { BeforeHookService } from './callbacks/before-hook-service.js'
import { createCallbackMonitor, openArrivals } from './callbacks/callback-monitor.js'
import { createReaders } from './feed/readers.js'
import { createStreams } from './feed/send-stream.js'
import { createChecks } from './health/checks.js'
import { countAttempt, countForward, countLook, measureConfirmed, reportUnrecordedOutcomes } from './health/counters.js'
import { measure } from './health/gauges.js'
import { createIndexLag } from './health/lag.js'
import { createForgetting } from './operating/forgetting.js'
import { createReviver } from './operating/revive-projections.js'
import { createStatus } from './operating/status.js'

/**
 * Calls that the vendor has not answered so long after the order to stop stay open for the next start: ten seconds are promised for all.
 */
const cutOffMs = 5000

/** Puts the service together out of its parts: plain functions, no framework. */
export const compose = (settings: Settings, adapters: Adapters, log: Log, apiKeys?: ApiKeys) => {
  const { store, directory, projections, live, auditLog, signing, sink } = adapters
  const { sdkAppId, adminAccount, timeoutMs, callbackKeep: keep } = settings.live
  const { confirmationTimeoutMs, reconcileRate, requireReason } = settings
  const { timestamp: now } = createClock()
  const roomMutex = new KeyedMutex()
  const stopping = new AbortController()
  const ledger = createRoomLedger(store, { sdkAppId, now }, measureConfirmed, {
    cacheEpoch: directory.fileId,
    loadSnapshot: directory.storedRoom,
    onSnapshotMismatch: directory.repairRoom,
    onTruncated: (stream, revision) =>
      log(
        'error',
        `${stream}: its events before revision ${revision} are gone. Somebody deleted the stream at the event store, or set $maxAge, $maxCount or $tb on it`,
      ),
  })
  const settling = { live, ledger, now, roomMutex }
  const timing = { confirmationTimeoutMs, maxCallMs: maxQueueMs + 2 * timeoutMs, reconcileRate }
  const importMark = createImportMark(store, now)
  const { isImporting } = importMark
  const settlement = createSettlement({ ...settling, ...timing, store, directory, isImporting, onLook: countLook, log })
  const { askAbout, driftHold } = settlement
  const auditor = createAuditor({
    auditLog,
    store,
    ...signing,
    sink,
    intervalMs: settings.audit.checkpointIntervalMs,
    now,
    log: (level, message) => log(level, `audit: ${message}`),
  })
  const reviver = createReviver(projections, log)

  const rooms = {
    ledger,
    directory,
    projections,
    fresh: createFreshness({ store, ledger, directory }),
    pages: createPageMemory(),
    indexLag: createIndexLag({ store, ledger, directory }),
  }
  const read = createCallbackReader({ sdkAppId, adminAccount, keep, isPlausible })
  const receiver = createCallbackReceiver({ ledger, store, now, sdkAppId, read, askAbout })
  const arrivals = openArrivals(join(settings.dataDir, 'derived', 'callbacks.json'))
  const beforeHookRelay = new BeforeHookRelay(settings.live.callbackForwardUrls, countForward)
  const beforeHookRecorder = new BeforeHookRecorder(store, { sdkAppId, now }, (message) => log('error', message))
  const callbacks = {
    beforeHooks: new BeforeHookService(read, beforeHookRelay, beforeHookRecorder, now),
    receive: receiver.receive,
    importLines: createCallbackImport(receiver, importMark, now),
    quarantine: createQuarantine(store, receiver.receive, now),
    monitor: createCallbackMonitor({ settings, directory, arrivals, log }),
  }
  /** How others reach the service, without a slash at the end; with port 0 it is known when that listens. */
  const address = { url: settings.publicUrl ?? addressHere(settings.host, settings.port) }
  const feed = createFeed({
    store,
    marks: checkpointStream,
    address: () => address.url,
    log: (message) => log('error', `feed: ${message}`),
  })
  const forConsumers = { store, locate: feed.locate, now }
  const consumers = createReaders('consumer', feed, createConsumers(forConsumers))
  /** The settings and the progress of the webhooks. */
  const registered = createReaders('webhook', feed, createConsumers({ ...forConsumers, streams: webhookStreams }))
  const streams = createStreams({ onBroken: (error) => log('error', `feed: a stream was broken off: ${(error as Error).message}`) })
  const sender = createPost(settings.deliveryAllow)
  // One file has one process: nobody else could deliver.
  const delivering = {
    me: settings.eventStore.kind === 'sqlite' ? undefined : randomUUID(),
    log: (message: string) => log('warn', message),
  }
  const webhooks = createWebhooks({ ...delivering, consumers: registered, feed, post: sender.post, sdkAppId, onAttempt: countAttempt })
  const forwarding = createForwarding({
    ...delivering,
    store,
    consumers: createConsumers({ ...forConsumers, streams: forwardStreams }),
    prefixes: callbackStreams,
    since: feed.since,
    urls: settings.live.callbackForwardUrls,
    onAttempt: countForward,
  })
  const audit = {
    store,
    log: auditLog,
    auditor,
    signing,
    checkpoints: openCheckpointStream(store),
    lineSender: createLineSender({
      stopping: stopping.signal,
      onBroken: (error) => log('error', `audit: an export was broken off: ${(error as Error).message}`),
    }),
    accessLog: createAccessLog(store, { sdkAppId, now }),
    anomalies: createAnomalies(store, directory),
    review: createReviews(store, { sdkAppId, now }),
  }

  const forget = (): void => {
    feed.forget()
    rooms.pages.clear()
    // The projections of a server know only the old events.
    if (!store.findRewritten) for (const { name } of projectionDefinitions) void projections.rebuild(name)
  }
  const undisturbed = (work: () => Promise<void>) => webhooks.pausedFor(() => forwarding.pausedFor(work))
  const forgetting =
    store.findRewritten &&
    createForgetting({
      find: store.findRewritten,
      derived: [directory, auditLog],
      isNew: directory.status().position < 0n,
      forget: () => {
        forget()
        void undisturbed(async () => void (await erasures.list())).catch(() => undefined)
      },
      stopping: stopping.signal,
      log: (message) => log('error', message),
    })
  const erasing = {
    store,
    stamp: { sdkAppId, now },
    derived: forgetting ? [forgetting.derived] : [directory, auditLog],
    onRewritten: forget,
    undisturbed,
    stopping: stopping.signal,
    log: (message: string) => log('error', message),
  }
  /** The sandbox keeps its state beside the ledger. */
  const forgetAtSandbox = async (account: string): Promise<void> => {
    if (!settings.sandbox) return
    await fetch(`${settings.live.baseUrl}/_sandbox/accounts/${encodeURIComponent(account)}`, { method: 'DELETE' }).catch((error: Error) =>
      log('warn', `the sandbox still knows the erased account: ${error.message}`),
    )
  }
  const erasures = createErasures({ ...erasing, cursors: feed.cursors, onErased: forgetAtSandbox })
  const retention = createRetention({ ...erasing, directory, days: settings.retentionDays })
  const { monitor } = callbacks
  const observed = { ...adapters, settings, auditor, settlement, retention, monitor, streams, consumers, registered, forwarding, now }
  const checks = createChecks(observed)
  measure(observed)
  const operations = {
    erasures,
    /** Steps that are left to the operator after an erasure, as sentences. */
    remaining: () =>
      remainingAfterErasure({ consumers, webhooks: registered, keepsOriginals: settings.eventStore.kind === 'eventstoredb' }),
    run: createOperationRunner({
      ...settling,
      store,
      requireReason,
      askAbout,
      stopping: stopping.signal,
      onOutcomeNotRecorded: reportUnrecordedOutcomes(log),
    }),
    settling,
    driftHold,
    status: createStatus(observed, checks),
    apiKeys: () => apiKeys?.list() ?? [],
  }
  return {
    rooms,
    operations,
    callbacks,
    feedServices: { address, feed, streams, consumers },
    deliveries: { feed, registered, webhooks, forwarding, addressProblem: (url: string) => addressProblem(url, settings.deliveryAllow) },
    audit,
    checks,
    /** Only if several instances share the store. */
    forgetting,
    /** True for an unknown name that may have been erased. */
    isForgotten: (name: string): boolean => {
      if (!erasures.isAnyRecorded()) return false
      // Room or account, whichever it names, comes first.
      const { rooms, accounts } = directory.search(name, 1)
      return rooms[0]?.roomId !== name && accounts[0]?.account !== name
    },
    /** Catches up with other instances, and finishes work that a crash has interrupted. To be called before anything is answered. */
    resume: async (): Promise<void> => {
      await forgetting?.start()
      await erasures.resume()
      await retention.resume()
      await forwarding.register()
    },
    start: (): void => {
      arrivals.start()
      settlement.start()
      retention.start()
      reviver.start()
      auditor.start()
      webhooks.start()
      forwarding.start()
    },
    /** Stops background work and ends all waiting; requests in flight go on to their end. */
    windDown: async (): Promise<void> => {
      stopping.abort()
      arrivals.stop()
      // A store that does not answer must not keep the service from ending.
      const delivered = inTime(cutOffMs, () => Promise.all([sender.closeAfter(webhooks.stop()), forwarding.stop()])).catch(() => undefined)
      feed.stop()
      setTimeout(live.cutOff, cutOffMs).unref()
      await Promise.all([settlement.stop(), reviver.stop(), retention.stop(), delivered])
    },
    /** Signs a final checkpoint: to be called when nothing is written any more. */
    signLastCheckpoint: (): Promise<void> => auditor.stop(),
  }
}
export type Service = ReturnType<typeof compose>
