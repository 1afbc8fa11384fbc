/**
 * Lets pages on the given origins use the whole API. The methods and headers are listed because the defaults allow only GET, HEAD, and
 * POST, which would let a dashboard read rooms but not send most commands.
 */
export const corsOptions = (origins: readonly string[]) => ({
  origin: [...origins],
  // Without this option, a non-preflight OPTIONS request would get a plain-text error instead of problem details.
  strictPreflight: false,
  methods: ['GET', 'HEAD', 'POST', 'PUT', 'PATCH', 'DELETE'],
  allowedHeaders: [
    'Authorization',
    'Cache-Control',
    'Content-Type',
    'Idempotency-Key',
    'If-Match',
    'If-None-Match',
    'Last-Event-ID',
    'On-Behalf-Of',
    'Prefer',
    'X-Request-Id',
    'traceparent',
    'tracestate',
  ],
  exposedHeaders: ['ETag', 'Location', 'Retry-After', 'Ledger-Position', 'X-Request-Id', 'Preference-Applied'],
})
