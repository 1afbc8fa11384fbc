import { buildAccount } from '../../support/activity/names.js'
import { generateActivity, toImportLine } from '../../support/activity/generate-activity.js'
import { giftCallbackType } from '../../support/activity/broadcast.js'
import { activitySettings } from '../../support/activity/activity.js'
import { activityEnd, buildDerivedFiles } from '../aged-ledger.js'
import type { Bench } from '../bench.js'
import { erase } from '../erase.js'
import { importLines } from '../ledger.js'
import type { Measurement } from '../measurement.js'
import { describePeakMemory, describeSlowestCallback, runUnderTraffic } from '../traffic.js'

/** Erases one viewer from a ledger in which all events are kept gifts, and therefore share one stream. */
export async function* measureGifts(bench: Bench): AsyncGenerator<Measurement> {
  const ledger = await bench.keep(`gifts-${bench.events}`, async (directory) => {
    const activity = generateActivity({ hosts: Math.ceil(bench.events / 2_000), days: 3_650, until: activityEnd })
    const gifts = activity.filter(({ body }) => body.CallbackCommand === giftCallbackType).take(bench.events)
    const { count } = await importLines(directory, gifts.map(toImportLine), activitySettings)
    await buildDerivedFiles(bench, directory, activitySettings)
    return { count }
  })
  const service = await bench.service(await bench.copyDirectory(ledger.directory), activitySettings)
  await service.caughtUp()
  const { seconds, slowestMs } = await runUnderTraffic(service, () => erase(service, buildAccount('viewer', 30), 'respond-async'))
  const work = `erasure of a viewer among ${ledger.count.toLocaleString('en')} gifts`
  yield { what: work, unit: 's', values: [seconds] }
  yield describeSlowestCallback(work, slowestMs)
  yield describePeakMemory(work, service)
}
