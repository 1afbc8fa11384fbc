import type { OpenApiOperation } from './complete-operation.js'
import type { JsonSchema } from './response-schemas.js'

const text = { type: 'string' }
const parameters = {
  SdkAppid: {
    required: true,
    description: 'The vendor application ID. It must match the application of the ledger.',
    schema: text,
    example: '1400000001',
  },
  CallbackCommand: { required: true, description: 'The type of callback.', schema: text, example: 'Live.CallbackAfterChangeOwner' },
  contenttype: { required: false, description: 'Always `json`.', schema: text },
  ClientIP: { required: false, description: 'The IP address of the client that triggered the callback.', schema: text },
  OptPlatform: { required: false, description: 'The platform of that client, or `RESTAPI` for a server-side call.', schema: text },
  RequestTime: {
    required: false,
    description: 'Unix time in seconds. If `LIVE_CALLBACK_TOKEN` is set, it must be within 60 s of the server time.',
    schema: text,
  },
  Sign: {
    required: false,
    description: 'The SHA-256 hash of the token followed by `RequestTime`. Required if `LIVE_CALLBACK_TOKEN` is set.',
    schema: text,
  },
}

/** Describes the callback endpoint. Its handler reads the raw query string and body, so Nest cannot infer their schemas. */
export const describeVendorCallback = (): OpenApiOperation => ({
  operationId: 'receiveCallback',
  summary: 'Receive a vendor callback',
  description:
    'Called by the vendor. The response is sent after the fact is on disk. If `LIVE_CALLBACK_PATH_SECRET` is set, the path is `/callbacks/live/{secret}` instead. Parameter names are case-insensitive. The body may be compressed with gzip or deflate.',
  tags: ['operating'],
  parameters: Object.entries(parameters).map(([name, parameter]) => ({ name, in: 'query', ...parameter })),
  responses: { 200: { description: '' } },
})

export const callbackRequestBody: OpenApiOperation['requestBody'] = {
  required: true,
  description: 'The payload that the vendor documents for each callback type.',
  content: {
    'application/json': {
      schema: { type: 'object' },
      example: {
        CallbackCommand: 'Live.CallbackAfterChangeOwner',
        RoomId: 'live-42',
        OriginalOwner_Account: 'alice',
        CurrentOwner_Account: 'bob',
        EventTime: 1774546156000,
      },
    },
  },
}

export const callbackResponseSchema: JsonSchema = {
  type: 'object',
  description: 'For a before-hook, the service relays the status and body of the first target in LIVE_CALLBACK_FORWARD_URL instead.',
  properties: { ActionStatus: text, ErrorInfo: text, ErrorCode: { type: 'integer' } },
  required: ['ActionStatus', 'ErrorInfo', 'ErrorCode'],
}
