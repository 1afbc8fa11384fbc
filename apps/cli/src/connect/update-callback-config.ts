import type { CallbackConfig, LiveEngineClient, VendorFailure, VendorResult } from '#live-engine'

/**
 * Updates the vendor's callback configuration, and tries to roll back if a step fails. The token is set first, because the new URL
 * would reject every callback that is signed with the old token.
 * @returns undefined on success. On failure, `isUndone` is true if the previous configuration is known to be in place.
 */
export const updateCallbackConfig = async (
  vendor: Pick<LiveEngineClient, 'getCallbackConfig' | 'setCallback' | 'setCallbackToken'>,
  previous: CallbackConfig,
  desired: CallbackConfig & { readonly url: string },
): Promise<{ readonly failure: VendorFailure; readonly isUndone: boolean } | undefined> => {
  const tokenResult = hasSameToken(previous, desired) ? undefined : await vendor.setCallbackToken(desired.token)
  let failure = toFailure(tokenResult)
  if (!failure && !hasDesiredUrlAndCallbackTypes(previous, desired)) {
    failure = toFailure(await vendor.setCallback(desired, !previous.url))
  }
  if (!failure) {
    return undefined
  }
  // The change may have taken effect even though its response was lost.
  const current = await vendor.getCallbackConfig()
  if (current.outcome !== 'ok') {
    return { failure, isUndone: false }
  }
  if (hasSameToken(current.config, desired) && hasDesiredUrlAndCallbackTypes(current.config, desired)) {
    return undefined
  }
  const rollbackResult = hasSameToken(current.config, previous) ? undefined : await vendor.setCallbackToken(previous.token)
  return { failure, isUndone: !toFailure(rollbackResult) }
}

export const hasSameToken = (config: CallbackConfig, desired: CallbackConfig): boolean => config.token === desired.token

/** Returns true if the configuration has the desired URL and enables all desired callback types. */
export const hasDesiredUrlAndCallbackTypes = (config: CallbackConfig, desired: CallbackConfig): boolean =>
  config.url === desired.url && desired.commands.every((command) => config.commands.includes(command))

const toFailure = (result: VendorResult | undefined): VendorFailure | undefined => (result?.outcome === 'ok' ? undefined : result)
