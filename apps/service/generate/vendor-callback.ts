import type { OpenApiOperation } from './complete-operation.js'
import type { JsonSchema } from './response-schemas.js'

const text = { type: 'string' }
const parameters = {
  SdkAppid: { required: true, description: 'The application, which must be the one of the ledger.', schema: text, example: '1400000001' },
  CallbackCommand: { required: true, description: 'What has happened.', schema: text, example: 'Live.CallbackAfterChangeOwner' },
  contenttype: { required: false, description: 'Always json.', schema: text },
  ClientIP: { required: false, description: 'Of the client that caused it.', schema: text },
  OptPlatform: { required: false, description: 'Platform of that client; RESTAPI for calls of a server.', schema: text },
  RequestTime: { required: false, description: 'Unix seconds; with LIVE_CALLBACK_TOKEN at most 60 s off.', schema: text },
  Sign: { required: false, description: 'SHA-256 of token and RequestTime, where LIVE_CALLBACK_TOKEN is set.', schema: text },
}

/** Where the vendor's callbacks arrive: a route beside Nest, which does not find it. */
export const describeVendorCallback = (): OpenApiOperation => ({
  operationId: 'receiveCallback',
  summary: 'For the vendor: takes a callback, and answers when the fact is on disk',
  description:
    'With LIVE_CALLBACK_PATH_SECRET at `/callbacks/live/{secret}` only. Names of parameters are compared without regard to case. The body may be packed with gzip or deflate.',
  tags: ['operating'],
  parameters: Object.entries(parameters).map(([name, parameter]) => ({ name, in: 'query', ...parameter })),
  responses: { 200: { description: '' } },
})

export const callbackRequestBody: OpenApiOperation['requestBody'] = {
  required: true,
  description: "As the vendor's pages describe it for each command.",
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
