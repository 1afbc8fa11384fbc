import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
import { onTestFinished, vi } from 'vitest'

/** Makes the machine appear to have booted at this moment, until the test ends. */
export const imitateReboot = (): void => {
  const bootedAt = performance.now()
  const uptime = vi.spyOn(os, 'uptime').mockImplementation(() => (performance.now() - bootedAt) / 1000)
  syncBuiltinESMExports()
  onTestFinished(() => {
    uptime.mockRestore()
    syncBuiltinESMExports()
  })
}
