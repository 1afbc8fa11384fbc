import { signCallback } from '#live-engine/wire'
import { token } from '../../support/service/test-settings.js'
import { buildMemberCallback, memberCommand } from '../../support/steps/on-air-steps.js'
import { buildSignedQuery } from '../../support/vendors/signed-query.js'
import { defineStep } from './step.js'

/**
 * A viewer's departure is never recorded, so the model does not hear of it. The instance notes on disk that it may lose such a report, and
 * after a crash it marks late seats, on which all views must agree.
 */
export const leaveAsViewer = defineStep({
  weight: 6,
  args: {},
  run: async (system, instance) => {
    const now = system.vendor.now()
    const RequestTime = String(Math.floor(now / 1000))
    const query = buildSignedQuery({ CallbackCommand: memberCommand, RequestTime, Sign: signCallback(token, RequestTime) })
    const { status } = await instance.call('POST', `/callbacks/live?${query}`, buildMemberCallback('hall', 'Leave', ['passer-by'], now))
    system.log(`  A viewer leaves: ${status}`)
  },
})
