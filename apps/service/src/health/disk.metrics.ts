import { measureDisks } from '#ledger/checklist'
import type { Settings } from '#platform'
import { registerSingleLabelGauge } from '../common/labeled-gauge.js'

export const registerDiskGauges = (settings: Settings): void => {
  const read = (field: 'freeBytes' | 'neededBytes') => async () =>
    measureDisks(settings).map((measurement) => [measurement.disk, measurement[field]] as const)
  registerSingleLabelGauge('room_ledger_disk_free_bytes', 'Free disk space, by disk (data, store)', 'disk', read('freeBytes'))
  registerSingleLabelGauge('room_ledger_disk_needed_bytes', 'The free space below which the service warns', 'disk', read('neededBytes'))
}
