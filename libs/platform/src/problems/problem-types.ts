const define = (status: number, title: string, meaning: string) => ({ status, title, meaning })

/** All problem types of the service. The slugs are part of the public contract. */
export const problemTypes = {
  'invalid-request': define(
    400,
    'Invalid request',
    'A field, parameter, or header is missing, unknown, or invalid. `errors` lists each one.',
  ),
  unauthorized: define(401, 'Authentication failed', 'The credential or the callback signature is missing, invalid, or expired.'),
  forbidden: define(403, 'Forbidden', 'The credential lacks a required scope, or the sender is not allowed to use this endpoint.'),
  'not-found': define(404, 'Not found', 'The requested resource or path does not exist.'),
  'room-not-at-vendor': define(
    404,
    'Room not found at the vendor',
    'The vendor reports that the room does not exist or was destroyed (100004).',
  ),
  'room-not-known-at': define(404, 'Room not known at that time', "The requested time is before the room's first recorded event."),
  'method-not-allowed': define(
    405,
    'Method not allowed',
    'The path does not support this method. The `Allow` header lists the supported methods.',
  ),
  'request-timeout': define(
    408,
    'Request timeout',
    'The headers did not arrive within 5 seconds, or the whole request did not arrive within 10 seconds. The connection is closed.',
  ),
  'room-id-taken': define(409, 'Room ID already in use', 'The vendor already has a room or group with this ID (100003, 100010, 100011).'),
  'vendor-not-permitted': define(
    409,
    'Not permitted by the vendor',
    'The acting account is not the owner or an administrator of the room, or the room is not a live room (100006).',
  ),
  'room-destroyed': define(409, 'Room destroyed', 'The room has been destroyed. Create it again before you change it.'),
  'room-record-deleted': define(
    409,
    'Room stream deleted',
    "The room's stream was deleted in the event store, so nothing more can be recorded under this room ID. Use a different room ID.",
  ),
  'vendor-refused': define(
    409,
    'Rejected by the vendor',
    "The room's state at the vendor does not allow this request. See `vendor` for details.",
  ),
  'not-as-requested': define(
    409,
    'Change probably not applied',
    "The vendor's response was inconclusive, and a later check of the room did not show the change. It was probably not applied. A new request may succeed.",
  ),
  'cursor-of-another-ledger': define(
    409,
    'Cursor from a different ledger',
    'The cursor was issued by a different ledger. Check the URL of the service, or start over with `after=start`.',
  ),
  'cursor-not-in-ledger': define(
    409,
    'Cursor not in the ledger',
    'The ledger was restored from a backup that is older than this cursor. Events that were recorded after the backup are no longer in the ledger, even if you have already read them.',
  ),
  'consumer-exists': define(
    409,
    'Consumer already exists',
    'A consumer with this name has different settings or belongs to another credential. Settings cannot be changed. Use a different name, or delete the consumer first.',
  ),
  'webhook-exists': define(
    409,
    'Webhook already exists',
    'A webhook with this name has different settings or belongs to another credential. To change its URL, call `POST /v1/webhooks/{name}/move`, and to replace its headers, `POST /v1/webhooks/{name}/headers`. Otherwise, use a different name. Deleting a webhook drops its undelivered events, so follow the steps of the webhook reference to change a filter.',
  ),
  'ack-backwards': define(409, 'Later event already acknowledged', 'The consumer has already acknowledged a later event.'),
  'ack-beyond-delivery': define(409, 'Event not delivered yet', 'A consumer can acknowledge only events that it has received.'),
  'account-in-use': define(
    409,
    'Account in use',
    'The account is the owner, an admin, or in a seat of an active room, the erasure would rename an active room or change its text where that has the account, an open operation names the account, or its broadcast ended in the last five minutes without a destroy callback. The next callback would store the account again. `LIVE_ADMIN_ACCOUNT` is always in use.',
  ),
  'mentions-undecided': define(
    409,
    'Mentions need a choice',
    "Other people's data has the account in a room ID or a text, perhaps by chance, so nothing was changed. `mentions.items` lists the first 100. Repeat the request with `mentions` set to `replace` or `keep`.",
  ),
  'legal-hold': define(
    409,
    'Under legal hold',
    'The erasure would change events that a legal hold covers, so nothing was changed. `holdIds` lists the holds, and `roomIds` the rooms.',
  ),
  'decisions-unconfirmed': define(
    409,
    'Erasures paused',
    'Erasures are paused, because a restore or a loss of events may have removed legal holds. Nothing was changed. Place any missing holds, and then call `POST /v1/retention/resume`.',
  ),
  'erasure-running': define(
    409,
    'Erasure already running',
    'An erasure is already changing events that the legal hold would cover. Place the hold when the erasure is done.',
  ),
  'drift-not-held': define(
    409,
    'Drift scan not on hold',
    'The drift scan is not waiting for an administrator to review missing rooms, or the review is already complete. See `GET /v1/drift`.',
  ),
  'no-gap-to-resolve': define(409, 'No gap to resolve', 'No coverage gap that has ended lies wholly within the period.'),
  'instance-reporting': define(409, 'Instance still reporting', 'An instance that still reports to the store cannot be declared gone.'),
  'ledger-inconsistent': define(
    409,
    'Log does not match a checkpoint',
    'The log is inconsistent with an earlier signed checkpoint, because a backup was restored, or events were altered or removed. No checkpoints are signed until an administrator acknowledges the loss with `POST /v1/audit/restores`.',
  ),
  'nothing-to-acknowledge': define(
    409,
    'No restore to acknowledge',
    'There is no restore to acknowledge. Either no events are missing, or an administrator has already acknowledged them. See `GET /v1/audit/restores`.',
  ),
  'operation-removed': define(
    409,
    'Operation removed',
    'The `Idempotency-Key` was already used, but retention or a restore has removed its operation. The command was not sent again.',
  ),
  'retry-outdated': define(
    409,
    'Throttled command is outdated',
    'The vendor throttled the command with this `Idempotency-Key`, and sending it again is not safe anymore. Check the room, and use a new key if you still need the command.',
  ),
  'precondition-failed': define(
    412,
    'Room has changed',
    "`If-Match` does not match the room's current revision, the broadcast that `life` names is not live, or another requester's open operation would change the same value.",
  ),
  'payload-too-large': define(413, 'Request body too large', 'Request bodies are limited to 256 KiB.'),
  'unsupported-media-type': define(415, 'Unsupported media type', 'Send the body as JSON, with `Content-Type: application/json`.'),
  'idempotency-key-reused': define(422, 'Idempotency key reused', 'The `Idempotency-Key` was already used for a different request.'),
  'address-not-allowed': define(
    422,
    'Webhook URL not allowed',
    'The URL must start with https:// and must not point to a private network, unless `DELIVERY_ALLOW` lists its host or network.',
  ),
  'still-not-recognised': define(
    422,
    'Callback still not recognized',
    'The callback was replayed, but the service still does not recognize it, so it stays in quarantine.',
  ),
  'vendor-refused-parameters': define(422, 'Parameters rejected by the vendor', "See `vendor` for the vendor's error code and message."),
  'too-many-requests': define(
    429,
    'Too many requests',
    'The request exceeded a limit of this service and was not processed. Retry after `Retry-After` seconds.',
  ),
  'too-many-consumers': define(
    429,
    'Too many consumers',
    'The limit is 1,000 consumers in total and 100 per credential. Delete consumers that you no longer use.',
  ),
  'headers-too-large': define(
    431,
    'Request headers too large',
    'The URL and headers together are limited to 16 KiB. The connection is closed.',
  ),
  'vendor-throttled': define(
    429,
    'Rate limited by the vendor',
    'The vendor kept throttling the request despite retries, so nothing was changed. Retry after `Retry-After` seconds. For a command, use the same `Idempotency-Key`.',
  ),
  'internal-error': define(
    500,
    'Internal error',
    'The service hit an unexpected error. Search its log for the request ID to find the details.',
  ),
  'vendor-configuration': define(
    502,
    'Vendor application misconfigured',
    'An operator must fix the credentials, plan, or domain of the vendor application.',
  ),
  'vendor-refused-unknown': define(
    502,
    'Unknown vendor error',
    "The vendor returned an undocumented error code. `vendor` has the code, the message, and the request ID to give to the vendor's support.",
  ),
  'vendor-unclear': define(
    502,
    'No usable response from the vendor',
    'The vendor could not be reached, or its response could not be understood.',
  ),
  'accepted-but-not-done': define(
    502,
    'Accepted by the vendor but probably not applied',
    "The vendor accepted the command, but no callback arrived, and two checks of the room at least 5 seconds apart did not show the change. It was probably not applied. `vendor` has the vendor's response.",
  ),
  'forward-target-unreachable': define(
    502,
    'Forward target unreachable',
    'The first target in `LIVE_CALLBACK_FORWARD_URL` did not send a valid response to an approval callback (before-hook). The callback is not retried.',
  ),
  'forward-target-timeout': define(
    504,
    'Forward target timed out',
    'The first target in `LIVE_CALLBACK_FORWARD_URL` did not respond to an approval callback (before-hook) within 1.9 s. The callback is not retried.',
  ),
  'not-caught-up': define(
    503,
    'Not caught up yet',
    "The read model has not reached `minPosition` or is missing some of a room's events, or the ledger cannot check a command's `life` or `If-Match` yet. Retry shortly.",
  ),
  'not-ready': define(
    503,
    'Not ready',
    'The service is starting or stopping, or a dependency is unavailable. `errors` lists any failing checks.',
  ),
  'issuer-unavailable': define(503, 'Token issuer unavailable', 'The token cannot be verified right now. Retry with the same token.'),
  'vendor-away': define(
    503,
    'Vendor unavailable',
    'Recent calls to the vendor failed, so this request was not sent to the vendor. Nothing was written. Retry after `Retry-After` seconds.',
  ),
  overloaded: define(
    503,
    'Overloaded',
    'The service has too many concurrent requests. Nothing was written. Retry after `Retry-After` seconds.',
  ),
  'room-access-denied': define(
    503,
    'Room stream not accessible',
    "The event store does not allow the service to access a room's stream. Other rooms are not affected. An administrator must correct the stream's ACL. The service log names the stream.",
  ),
  'store-unavailable': define(
    503,
    'Store unavailable',
    'The store is unavailable, so a write may or may not have taken effect. Retry after `Retry-After` seconds. Retrying is safe: for a command, use the same `Idempotency-Key`.',
  ),
}

export type ProblemType = keyof typeof problemTypes
