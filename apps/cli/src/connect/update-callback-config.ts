import type { CallbackConfig, LiveEngine, VendorFailure, VendorResult } from '#live-engine'

/**
 * Changes what the vendor does with callbacks, wholly or not at all. The token goes first: callbacks to a new address that are signed
 * with another token would all be refused.
 * @returns undefined when the configuration is as wanted. `isUndone`: it is as it was before; false: it may not be
 */
export const updateCallbackConfig = async (
  vendor: Pick<LiveEngine, 'getCallbackConfig' | 'setCallback' | 'setCallbackToken'>,
  before: CallbackConfig,
  wanted: CallbackConfig & { readonly url: string },
): Promise<{ readonly failure: VendorFailure; readonly isUndone: boolean } | undefined> => {
  const signed = hasSameToken(before, wanted) ? undefined : await vendor.setCallbackToken(wanted.token)
  const failure =
    failureOf(signed) ?? failureOf(hasUrlAndCommands(before, wanted) ? undefined : await vendor.setCallback(wanted, !before.url))
  if (!failure) {
    return undefined
  }
  // The answer may be lost and the change made.
  const found = await vendor.getCallbackConfig()
  if (found.outcome !== 'ok') {
    return { failure, isUndone: false }
  }
  if (hasSameToken(found.config, wanted) && hasUrlAndCommands(found.config, wanted)) {
    return undefined
  }
  const undone = hasSameToken(found.config, before) ? undefined : await vendor.setCallbackToken(before.token)
  return { failure, isUndone: !failureOf(undone) }
}

export const hasSameToken = (config: CallbackConfig, wanted: CallbackConfig): boolean => config.token === wanted.token

/** Commands included. */
export const hasUrlAndCommands = (config: CallbackConfig, wanted: CallbackConfig): boolean =>
  config.url === wanted.url && wanted.commands.every((command) => config.commands.includes(command))

const failureOf = (result: VendorResult | undefined): VendorFailure | undefined => (result?.outcome === 'ok' ? undefined : result)
