import { checkDiskSpace } from '#ledger/checklist'
import type { Logger, Settings } from '#platform'

const checkIntervalMs = 5_000
const reminderIntervalMs = 3_600_000

/** Logs a shortage of disk space. It is not a provider, because it also runs with `--inbox-only`. */
export class DiskMonitor implements Disposable {
  private timer: NodeJS.Timeout | undefined
  private lastWarning: { readonly at: number; readonly isUrgent: boolean } | undefined

  constructor(
    private readonly settings: Pick<Settings, 'dataDir' | 'eventStore'>,
    private readonly logger: Pick<Logger, 'info' | 'warn'>,
  ) {}

  start(): void {
    this.check()
    this.timer = setInterval(() => this.check(), checkIntervalMs).unref()
  }

  [Symbol.dispose](): void {
    clearInterval(this.timer)
  }

  private check(): void {
    const shortage = checkDiskSpace(this.settings).find(({ ok }) => !ok)
    if (!shortage) {
      if (this.lastWarning) {
        this.logger.info({ context: 'disk' }, 'There is enough free disk space again')
      }
      this.lastWarning = undefined
      return
    }
    const { isUrgent = false, detail } = shortage
    if (this.lastWarning?.isUrgent !== isUrgent || performance.now() - this.lastWarning.at >= reminderIntervalMs) {
      this.lastWarning = { at: performance.now(), isUrgent }
      this.logger.warn({ context: 'disk' }, `Disk space is low. ${detail}`)
    }
  }
}
