# The static part of docs/asyncapi.yaml. async-api.ts adds the event types.
asyncapi: 3.0.0
id: urn:room-ledger:feed
info:
  title: Room Ledger event feed
  version: filled in
  description: >-
    Room events in recording order, as CloudEvents 1.0. You can read them in pages, stream them, or receive them at a webhook.
    Delivery is at least once, and a client that saves its last cursor does not miss any events.


    Events are reports, not state. A room's last event is not always its newest change, and one change can be reported twice under
    different IDs. When an event arrives, read the room from `GET /v1/rooms/{roomId}`, and count changes with
    `GET /v1/owner-changes?count=true`. The manual explains both rules in `docs/reference/feed.md#events-are-reports-not-state`.
  license: { name: Apache-2.0, url: 'https://www.apache.org/licenses/LICENSE-2.0' }
  tags: [{ name: feed }]
defaultContentType: application/cloudevents+json
servers:
  local:
    host: 127.0.0.1:3000
    protocol: http
    description: The Room Ledger service. When the service itself serves this document, the host comes from `PUBLIC_URL`.
    security: [{ $ref: '#/components/securitySchemes/bearer' }]
  receiver:
    host: example.com
    protocol: https
    description: Your receiver, at the webhook's `url`.
channels:
  page:
    address: /v1/events
    servers: &service [{ $ref: '#/servers/local' }]
    title: Pages of events
    description: Pass the response's `cursor` as `after` in the next request. An empty page does not mean that the feed has ended.
    messages: &pages { Page: { $ref: '#/components/messages/Page' } }
  stream:
    address: /v1/events/stream
    servers: *service
    title: Live event stream
    description: >-
      Server-sent events. `id:` is the cursor, `event:` is the CloudEvent's `type`, and `data:` is the CloudEvent on a single line.
      An idle stream receives a heartbeat comment every 15 s. A client that reads nothing for 30 s is disconnected, and can resume
      with `Last-Event-ID`.
    messages: {}
  consumer:
    address: /v1/consumers/{name}/events
    servers: *service
    title: Unacknowledged events of a named consumer
    description: >-
      The service stores the cursor for you. `PUT /v1/consumers/{name}` creates a consumer, and `POST /v1/consumers/{name}/ack`
      advances its cursor. Unacknowledged events are returned again.
    parameters: { name: { description: The name of the consumer. } }
    messages: *pages
  webhook:
    address: null
    servers: [{ $ref: '#/servers/receiver' }]
    title: Webhook deliveries
    description: >-
      `PUT /v1/webhooks/{name}` sets the target URL. Each room's events are delivered in recording order. A delivery is retried unless the
      receiver responds with a 2xx status within 10 s.
    messages:
      Delivery: { $ref: '#/components/messages/Delivery' }
      BatchDelivery: { $ref: '#/components/messages/BatchDelivery' }
operations:
  # `send` describes the action from the service's point of view.
  readPage:
    action: send
    title: Read a page
    summary: Returns a page of events in recording order.
    channel: { $ref: '#/channels/page' }
    bindings:
      http:
        method: GET
        query:
          type: object
          properties:
            after: &after
              type: string
              default: start
              description: 'Return events after this point: a cursor, `start`, or `now`.'
            types: &types
              type: string
              description: A comma-separated list of event types, such as `OwnerChanged`. Defaults to all types except `SeatsChanged` and `PresenceChanged`.
            roomId: &roomId { type: string, description: Return only events for this room. }
            limit: &limit { type: integer, minimum: 1, maximum: 500, default: 50, description: The maximum number of events to return. }
            wait:
              &wait { type: integer, minimum: 0, maximum: 30, default: 0, description: How many seconds to wait if there are no events. }
          additionalProperties: false
        bindingVersion: 0.3.0
  follow:
    action: send
    title: Stream events
    summary: Streams all events after a cursor, then each new event as it is recorded.
    description: The `Last-Event-ID` header takes precedence over `lastEventId`, which takes precedence over `after`.
    channel: { $ref: '#/channels/stream' }
    bindings:
      http:
        method: GET
        query:
          type: object
          properties:
            after: *after
            types: *types
            roomId: *roomId
            lastEventId:
              type: string
              description: An alternative to the `Last-Event-ID` header, for clients that cannot set headers.
            access_token:
              type: string
              description: >-
                The API key or token, for browsers, whose EventSource cannot set headers. Accepted only if EVENTS_KEY_IN_QUERY is enabled.
          additionalProperties: false
        bindingVersion: 0.3.0
  readAsConsumer:
    action: send
    title: Read as a named consumer
    summary: Returns a page of events that the consumer has not acknowledged.
    channel: { $ref: '#/channels/consumer' }
    bindings:
      http:
        method: GET
        query:
          type: object
          properties: { limit: *limit, wait: *wait }
          additionalProperties: false
        bindingVersion: 0.3.0
  deliver:
    action: send
    title: Deliver to a webhook
    summary: Sends one event, or a batch of events if the webhook's `batch` is set.
    channel: { $ref: '#/channels/webhook' }
    bindings: { http: { method: POST, bindingVersion: 0.3.0 } }
components:
  securitySchemes:
    bearer: { type: http, scheme: bearer, description: An API key or a JWT with the scope `events:read`. }
  messages:
    Page:
      name: page
      title: A page of events
      summary: Events in recording order, and the cursor for the next page.
      contentType: application/json
      payload: { $ref: '#/components/schemas/Page' }
    Delivery:
      name: delivery
      title: A delivery
      summary: One event, signed according to the Standard Webhooks specification.
      contentType: application/cloudevents+json
      headers: { $ref: '#/components/schemas/DeliveryHeaders' }
      payload: { $ref: '#/components/schemas/DeliveredEvent' }
    BatchDelivery:
      name: batch-delivery
      title: A batch delivery
      summary: Up to `batch` events, signed as one payload.
      contentType: application/cloudevents-batch+json
      headers: { $ref: '#/components/schemas/DeliveryHeaders' }
      payload: { type: array, minItems: 1, maxItems: 500, items: { $ref: '#/components/schemas/DeliveredEvent' } }
  schemas:
    DeliveryHeaders:
      title: DeliveryHeaders
      type: object
      properties:
        webhook-id:
          type: string
          description: The event's `id`, or an ID of the batch. A retry can regroup a batch, so only each event's `id` identifies a duplicate.
        webhook-timestamp:
          type: string
          pattern: ^\d+$
          description: The time of this attempt, as Unix time in seconds.
        webhook-signature:
          type: string
          pattern: ^v1,[A-Za-z0-9+/]+=*( v1,[A-Za-z0-9+/]+=*)*$
          description: >-
            `v1,` followed by the base64 HMAC-SHA256 of `{webhook-id}.{webhook-timestamp}.{body}`. The header contains one signature
            for each active secret, separated by spaces.
      required: [webhook-id, webhook-timestamp, webhook-signature]
    TestEvent:
      title: TestEvent
      type: object
      description: The event that `POST /v1/webhooks/{name}/test` sends. It is not recorded in the ledger.
      properties:
        specversion: { const: '1.0' }
        id: { type: string }
        source: { type: string }
        type: { const: room-ledger.Test }
        subject: { type: string, description: The name of the webhook. }
        time: { type: string, format: date-time }
        datacontenttype: { const: application/json }
        data:
          type: object
          properties: { webhook: { type: string, description: The name of the webhook. } }
          required: [webhook]
          additionalProperties: false
      required: [specversion, id, source, type, subject, time, datacontenttype, data]
      additionalProperties: false
