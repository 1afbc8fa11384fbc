/**
 * Lets pages on the given origins use the whole API. The methods are listed because the default allows only GET, HEAD, and POST. Any
 * request header is allowed, because tracing libraries add their own.
 */
export const corsOptions = (origins: readonly string[]) => ({
  origin: [...origins],
  // Without this option, a non-preflight OPTIONS request would get a plain-text error instead of problem details.
  strictPreflight: false,
  // In seconds. By default, a browser repeats the preflight of a polled URL every 5 s.
  maxAge: 600,
  methods: ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'],
  exposedHeaders: ['ETag', 'Location', 'Retry-After', 'Ledger-Position', 'Ledger-Version', 'X-Request-Id', 'Preference-Applied'],
})
