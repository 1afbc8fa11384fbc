// A separate entry point, so that the published types of `room-ledger/live-engine` do not include those of undici.

/** The values of `HTTP_PROXY`, `HTTPS_PROXY`, and `NO_PROXY`. An unset variable is an empty string. The URLs may contain a password. */
export interface ProxySettings {
  readonly httpProxy: string
  readonly httpsProxy: string
  readonly noProxy: string
}
