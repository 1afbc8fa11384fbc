/**
 * Pages at other origins may use the whole API. Methods and headers are named, since the default covers GET, HEAD and POST alone, and a
 * dashboard could read rooms but send no command.
 */
export const corsFor = (origins: readonly string[]) => ({
  origin: [...origins],
  // Else an OPTIONS that is no preflight would be refused in plain text.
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
