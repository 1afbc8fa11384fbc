export interface Route {
  readonly method: string
  readonly path: string
  /** Present if the operation has a request body. `except` lists the parameters that go in the query string instead of the body. */
  readonly body?: { readonly except: readonly string[] }
  /** True if the response body is returned to the caller as an unread stream. */
  readonly isStream?: boolean
  /** The media types of a successful response, or none if it is a 204. Default: JSON. */
  readonly mediaTypes?: readonly string[]
  /** A field that every successful JSON response has. */
  readonly field?: string
}
