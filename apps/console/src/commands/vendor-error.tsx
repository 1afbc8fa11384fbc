import type { Schemas } from '../api/client.js'
import { useUiStrings } from '../preferences/preferences.js'

/** Shows the vendor's error code and message. The tooltip has the original of a translated message. */
export const VendorError = ({ vendor }: { readonly vendor: NonNullable<Schemas['Operation']['vendor']> }) => (
  <span title={vendor.errorInfo}>
    {vendor.errorCode} {useUiStrings().problems.vendorError(vendor)}
  </span>
)
