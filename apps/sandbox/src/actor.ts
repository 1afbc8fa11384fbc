/** The account that performs an action, and details of the client app that it uses. `platform` is sent as OptPlatform in callbacks. */
export interface SandboxActor {
  readonly account: string
  readonly platform: string
  readonly clientIp: string
  /** Resolves once the REST response has been sent. Callbacks are not sent until then. */
  readonly responseSent: Promise<void>
}
