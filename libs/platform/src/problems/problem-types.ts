const kind = (status: number, title: string, meaning: string) => ({ status, title, meaning })

/** All problem types of the service. The slugs are part of the public contract. */
export const problemTypes = {
  'invalid-request': kind(
    400,
    'The request is malformed',
    'A field, parameter or header is missing, unknown or out of bounds; `errors` names each.',
  ),
  unauthorized: kind(401, 'No valid credential', 'The credential, or the signature of a callback, is missing, wrong or out of date.'),
  forbidden: kind(403, 'Not allowed', 'The credential lacks the scope, or the sender is not allowed here.'),
  'not-found': kind(404, 'Not known', 'There is nothing with that name or at that address.'),
  'room-not-at-vendor': kind(404, 'The vendor has no such room', 'The vendor says the room does not exist or was dissolved (100004).'),
  'room-not-known-at': kind(404, 'The room was not known then', 'The requested time is before the first fact of the room.'),
  'method-not-allowed': kind(405, 'Method not allowed', 'The address exists, but not with this method: see `Allow`.'),
  'request-timeout': kind(
    408,
    'The request took too long',
    'The request did not arrive completely within 10 seconds, or its headers within 5. The connection is closed.',
  ),
  'room-id-taken': kind(409, 'The room id is taken', 'The vendor already has a room or group with that id (100003, 100010, 100011).'),
  'vendor-not-permitted': kind(
    409,
    'The vendor does not permit it',
    'The operator is neither owner nor administrator of the room, or it is not a live room (100006).',
  ),
  'room-destroyed': kind(409, 'The room is destroyed', 'Its life has ended; create it again.'),
  'room-record-deleted': kind(
    409,
    'The record of the room was deleted',
    'Somebody deleted it at the event store, which records nothing under that room id any more. Use another one.',
  ),
  'vendor-refused': kind(409, 'The vendor refused', "The room's state at the vendor does not allow it; see `vendor`."),
  'not-as-requested': kind(409, 'Not carried out', 'The vendor gave no clear answer, and its room is not as requested.'),
  'cursor-of-another-ledger': kind(
    409,
    'The cursor is of another ledger',
    'Check the address of the service, or begin again with `after=start`.',
  ),
  'cursor-not-in-ledger': kind(
    409,
    'The ledger does not hold what the cursor names',
    'The ledger was restored from an older backup. Events that you have read since then are no longer in it.',
  ),
  'consumer-exists': kind(
    409,
    'The consumer exists with other settings',
    'The settings of a consumer cannot change, and it belongs to the credential that created it. Use another name, or delete it first.',
  ),
  'webhook-exists': kind(
    409,
    'The webhook exists with other settings',
    'The settings of a webhook cannot change, and it belongs to the credential that created it. Use another name, or delete it first.',
  ),
  'ack-backwards': kind(409, 'Acknowledged further already', 'The consumer has already acknowledged a later event.'),
  'ack-beyond-delivery': kind(409, 'Not delivered yet', 'A consumer can acknowledge only events that it has received.'),
  'account-in-use': kind(
    409,
    'The account is in use',
    'It owns an active room, stands in the id of one, or a command that has not ended names it: the next callback would bring the name back. Give those rooms to another account or destroy them first.',
  ),
  'drift-not-held': kind(
    409,
    'Nothing to decide',
    'The comparison with the vendor is not held, or the decision was already made: see `GET /v1/drift`.',
  ),
  'ledger-inconsistent': kind(
    409,
    'The log is not what was signed',
    'The store does not continue an earlier checkpoint: a backup was restored, or events were altered. No checkpoint is signed until an operator has resolved this.',
  ),
  'precondition-failed': kind(412, 'The room has changed', '`If-Match` does not name the newest fact of the room.'),
  'payload-too-large': kind(413, 'The body is too large', 'Bodies are limited to 256 KiB.'),
  'unsupported-media-type': kind(415, 'The body is not JSON', 'Send `Content-Type: application/json`.'),
  'idempotency-key-reused': kind(422, 'The Idempotency-Key is taken', 'The key was used for another request.'),
  'address-not-allowed': kind(
    422,
    'Events cannot be sent there',
    'The address must begin with https:// and must not be private, unless `DELIVERY_ALLOW` lists it.',
  ),
  'still-not-recognised': kind(422, 'The callback is still not recognised', 'This version of the service does not recognise it either.'),
  'vendor-refused-parameters': kind(422, 'The vendor refused the parameters', 'See `vendor` for its code and message.'),
  'too-many-requests': kind(
    429,
    'Too many requests',
    'The limit of this service was reached. Nothing was done. Try again after `Retry-After` seconds.',
  ),
  'too-many-consumers': kind(
    429,
    'There are too many consumers',
    'The limit is 1,000, and 100 for each credential. Delete those that are no longer used.',
  ),
  'headers-too-large': kind(
    431,
    'The headers are too long',
    'Address and headers together are limited to 16 KiB. The connection is closed.',
  ),
  'vendor-throttled': kind(429, 'The vendor throttles', 'Retries did not help. Try again after `Retry-After` seconds.'),
  'internal-error': kind(500, 'Internal error', 'A defect of this service. The log has details under the request id.'),
  'vendor-configuration': kind(
    502,
    'The vendor application is misconfigured',
    'Credential, package or domain of the vendor application: an operator must fix it.',
  ),
  'vendor-refused-unknown': kind(
    502,
    'The vendor refused with an unknown code',
    'The vendor does not document this code. `vendor` has the code, the message and the request id for its support.',
  ),
  'vendor-unclear': kind(502, 'The vendor gave no clear answer', 'It could not be reached, or its answer could not be read.'),
  'accepted-but-not-done': kind(
    502,
    'The vendor said OK and did not do it',
    'No callback came, and two checks of the room, at least 5 seconds apart, did not show the change. `vendor` has the OK.',
  ),
  'forward-target-unreachable': kind(
    502,
    'The forward target is unreachable',
    'The first target in `LIVE_CALLBACK_FORWARD_URL` sent no valid response to a before-hook. The hook is not retried.',
  ),
  'forward-target-timeout': kind(
    504,
    'The forward target timed out',
    'The first target in `LIVE_CALLBACK_FORWARD_URL` did not respond to a before-hook within 1.9 s. The hook is not retried.',
  ),
  'not-caught-up': kind(503, 'Not caught up yet', 'The answer would lack something: `minPosition`, or a part of a room. Try again.'),
  'not-ready': kind(503, 'Not ready', 'The service is starting or stopping, or something that it needs is missing; `errors` names it.'),
  'issuer-unavailable': kind(503, 'Token issuer unavailable', 'The token cannot be checked at the moment. Try again with the same token.'),
  'vendor-away': kind(
    503,
    'Vendor unavailable',
    'The vendor could not be reached recently, so it was not called. Nothing was written. Try again after `Retry-After` seconds.',
  ),
  overloaded: kind(503, 'Overloaded', 'Too many requests at once. Nothing was written. Try again after `Retry-After` seconds.'),
  'store-unavailable': kind(
    503,
    'Store unavailable',
    'The store is unavailable, so a write may or may not have taken effect. Retry after `Retry-After` seconds. Retrying is safe: for a command, use the same `Idempotency-Key`.',
  ),
}

export type ProblemType = keyof typeof problemTypes
