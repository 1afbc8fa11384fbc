# Made by `npm run schemas`; changes belong into libs/room/src/events.ts, libs/feed/src/cloud-event.ts or libs/feed/generate.
asyncapi: 3.0.0
id: urn:room-ledger:feed
info:
  title: 'Room Ledger: the feed'
  version: 0.1.0
  description: 'What happened to the rooms, in the order in which it was recorded, as CloudEvents 1.0: read page by page, streamed,
    or delivered to a webhook. At least once; a client that keeps the last cursor misses nothing.'
  license:
    name: Apache-2.0
    url: https://www.apache.org/licenses/LICENSE-2.0
  tags:
    - name: feed
defaultContentType: application/cloudevents+json
servers:
  local:
    host: 127.0.0.1:3000
    protocol: http
    description: The service, as `PUBLIC_URL` has it where the service itself gives this out.
    security:
      - $ref: '#/components/securitySchemes/bearer'
  receiver:
    host: example.com
    protocol: https
    description: Your receiver, as the `url` of the webhook names it.
channels:
  page:
    address: /v1/events
    servers:
      - $ref: '#/servers/local'
    title: Pages of events
    description: 'Ask again with the `cursor` of the answer. An empty page is no end: more may come.'
    messages:
      Page:
        $ref: '#/components/messages/Page'
  stream:
    address: /v1/events/stream
    servers:
      - $ref: '#/servers/local'
    title: Events as they are recorded
    description: 'Server-sent events: `id:` is the cursor, `event:` the `type` of the CloudEvent, `data:` the CloudEvent in one line.
      A comment comes at least every 15 s. A client that takes nothing for 30 s is dropped, and resumes with `Last-Event-ID`.'
    messages:
      RoomCreated:
        $ref: '#/components/messages/RoomCreated'
      RoomUpdated:
        $ref: '#/components/messages/RoomUpdated'
      OwnerChanged:
        $ref: '#/components/messages/OwnerChanged'
      RoomDestroyed:
        $ref: '#/components/messages/RoomDestroyed'
      RoomMetadataSet:
        $ref: '#/components/messages/RoomMetadataSet'
      RoomMetadataDeleted:
        $ref: '#/components/messages/RoomMetadataDeleted'
      RoomAdminsChanged:
        $ref: '#/components/messages/RoomAdminsChanged'
      RoomObserved:
        $ref: '#/components/messages/RoomObserved'
      RoomCreationRequested:
        $ref: '#/components/messages/RoomCreationRequested'
      RoomUpdateRequested:
        $ref: '#/components/messages/RoomUpdateRequested'
      OwnerChangeRequested:
        $ref: '#/components/messages/OwnerChangeRequested'
      RoomDestructionRequested:
        $ref: '#/components/messages/RoomDestructionRequested'
      RequestAccepted:
        $ref: '#/components/messages/RequestAccepted'
      RequestRejected:
        $ref: '#/components/messages/RequestRejected'
      RequestUnresolved:
        $ref: '#/components/messages/RequestUnresolved'
      SubjectErased:
        $ref: '#/components/messages/SubjectErased'
  consumer:
    address: /v1/consumers/{name}/events
    servers:
      - $ref: '#/servers/local'
    title: What a named consumer has not acknowledged yet
    description: 'The service keeps the cursor: `PUT /v1/consumers/{name}` begins one, `POST /v1/consumers/{name}/ack` moves it on.
      What is not acknowledged comes again.'
    parameters:
      name:
        description: Name of the consumer.
    messages:
      Page:
        $ref: '#/components/messages/Page'
  webhook:
    address: null
    servers:
      - $ref: '#/servers/receiver'
    title: Deliveries to a webhook
    description: "`PUT /v1/webhooks/{name}` sets the address. Each room's events come in their order. What is not answered with 2xx
      within 10 s comes again."
    messages:
      Delivery:
        $ref: '#/components/messages/Delivery'
      BatchDelivery:
        $ref: '#/components/messages/BatchDelivery'
operations:
  readPage:
    action: send
    title: Read a page
    summary: Some events in the order of recording.
    channel:
      $ref: '#/channels/page'
    bindings:
      http:
        method: GET
        query:
          type: object
          properties:
            after:
              type: string
              default: start
              description: 'Events behind this one: a cursor, `start`, or `now`.'
            types:
              type: string
              description: 'Types of event (`OwnerChanged`), separated by commas. Left out: all.'
            roomId:
              type: string
              description: Events of this room alone.
            limit:
              type: integer
              minimum: 1
              maximum: 500
              default: 50
              description: Events in the answer.
            wait:
              type: integer
              minimum: 0
              maximum: 30
              default: 0
              description: Seconds to wait where there is none yet.
          additionalProperties: false
        bindingVersion: 0.3.0
  follow:
    action: send
    title: Follow
    summary: All events from a cursor on, and then each as it is recorded.
    description: The header `Last-Event-ID` goes before `lastEventId`, and that before `after`.
    channel:
      $ref: '#/channels/stream'
    bindings:
      http:
        method: GET
        query:
          type: object
          properties:
            after:
              type: string
              default: start
              description: 'Events behind this one: a cursor, `start`, or `now`.'
            types:
              type: string
              description: 'Types of event (`OwnerChanged`), separated by commas. Left out: all.'
            roomId:
              type: string
              description: Events of this room alone.
            lastEventId:
              type: string
              description: As the header `Last-Event-ID`, for clients that cannot send one.
            access_token:
              type: string
              description: 'The credential, where the setting EVENTS_KEY_IN_QUERY allows it: for browsers, whose EventSource sends no headers.'
          additionalProperties: false
        bindingVersion: 0.3.0
  readAsConsumer:
    action: send
    title: Read as a named consumer
    summary: Some events behind what the consumer has acknowledged.
    channel:
      $ref: '#/channels/consumer'
    bindings:
      http:
        method: GET
        query:
          type: object
          properties:
            limit:
              type: integer
              minimum: 1
              maximum: 500
              default: 50
              description: Events in the answer.
            wait:
              type: integer
              minimum: 0
              maximum: 30
              default: 0
              description: Seconds to wait where there is none yet.
          additionalProperties: false
        bindingVersion: 0.3.0
  deliver:
    action: send
    title: Deliver to a webhook
    summary: One event, or a batch where the webhook has a `batch`.
    channel:
      $ref: '#/channels/webhook'
    bindings:
      http:
        method: POST
        bindingVersion: 0.3.0
components:
  securitySchemes:
    bearer:
      type: http
      scheme: bearer
      description: An API key or a JWT with the scope `events:read`.
  messages:
    RoomCreated:
      name: room-ledger.RoomCreated
      title: RoomCreated
      summary: A room was made; with it a life of the room id begins.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomCreatedEvent'
    RoomUpdated:
      name: room-ledger.RoomUpdated
      title: RoomUpdated
      summary: 'Attributes of a room were set: the fields as sent, perhaps to what they were.'
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomUpdatedEvent'
    OwnerChanged:
      name: room-ledger.OwnerChanged
      title: OwnerChanged
      summary: A room has another owner.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/OwnerChangedEvent'
    RoomDestroyed:
      name: room-ledger.RoomDestroyed
      title: RoomDestroyed
      summary: A room is gone; with it its life ends.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomDestroyedEvent'
    RoomMetadataSet:
      name: room-ledger.RoomMetadataSet
      title: RoomMetadataSet
      summary: Entries of a room's metadata were set.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomMetadataSetEvent'
    RoomMetadataDeleted:
      name: room-ledger.RoomMetadataDeleted
      title: RoomMetadataDeleted
      summary: Entries of a room's metadata were deleted.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomMetadataDeletedEvent'
    RoomAdminsChanged:
      name: room-ledger.RoomAdminsChanged
      title: RoomAdminsChanged
      summary: Accounts became administrators of a room, or are none any more.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomAdminsChangedEvent'
    RoomObserved:
      name: room-ledger.RoomObserved
      title: RoomObserved
      summary: 'The vendor was asked about a room: how it then was, or that it was not there.'
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomObservedEvent'
    RoomCreationRequested:
      name: room-ledger.RoomCreationRequested
      title: RoomCreationRequested
      summary: A client asked for a room to be created.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomCreationRequestedEvent'
    RoomUpdateRequested:
      name: room-ledger.RoomUpdateRequested
      title: RoomUpdateRequested
      summary: A client asked for attributes of a room to be set.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomUpdateRequestedEvent'
    OwnerChangeRequested:
      name: room-ledger.OwnerChangeRequested
      title: OwnerChangeRequested
      summary: A client asked for another owner.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/OwnerChangeRequestedEvent'
    RoomDestructionRequested:
      name: room-ledger.RoomDestructionRequested
      title: RoomDestructionRequested
      summary: A client asked for a room to be destroyed.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RoomDestructionRequestedEvent'
    RequestAccepted:
      name: room-ledger.RequestAccepted
      title: RequestAccepted
      summary: The vendor said OK; the fact that confirms it is yet to come.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RequestAcceptedEvent'
    RequestRejected:
      name: room-ledger.RequestRejected
      title: RequestRejected
      summary: The vendor refused, or did not do what it had said OK to or given no clear answer to.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RequestRejectedEvent'
    RequestUnresolved:
      name: room-ledger.RequestUnresolved
      title: RequestUnresolved
      summary: The vendor gave no clear answer; the service is finding out.
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/RequestUnresolvedEvent'
    SubjectErased:
      name: room-ledger.SubjectErased
      title: SubjectErased
      summary: 'Events of the room named an account that was erased: copies of them are to be deleted.'
      contentType: application/cloudevents+json
      correlationId:
        location: $message.payload#/correlationid
      payload:
        $ref: '#/components/schemas/SubjectErasedEvent'
    Page:
      name: page
      title: A page of events
      summary: Events in the order of recording, and where to read on.
      contentType: application/json
      payload:
        $ref: '#/components/schemas/Page'
    Delivery:
      name: delivery
      title: A delivery
      summary: One event, signed as Standard Webhooks describes.
      contentType: application/cloudevents+json
      headers:
        $ref: '#/components/schemas/DeliveryHeaders'
      payload:
        $ref: '#/components/schemas/DeliveredEvent'
    BatchDelivery:
      name: batch-delivery
      title: A delivery of a batch
      summary: Up to as many events as the `batch` of the webhook says, signed together.
      contentType: application/cloudevents-batch+json
      headers:
        $ref: '#/components/schemas/DeliveryHeaders'
      payload:
        type: array
        minItems: 1
        maxItems: 500
        items:
          $ref: '#/components/schemas/DeliveredEvent'
  schemas:
    CloudEvent:
      title: CloudEvent
      type: object
      properties:
        specversion:
          type: string
          const: '1.0'
        id:
          type: string
          description: Id of the event in the ledger; it comes again with the same one.
        source:
          type: string
          description: "The vendor's application: `/sdk-apps/{sdkAppId}`."
          format: uri-reference
        type:
          type: string
          description: '`room-ledger.` and the type of the event.'
        subject:
          type: string
          description: The room id.
        time:
          type: string
          description: 'When it happened (`occurredAt`): of a request or an outcome, when it was recorded. Events come in the order of
            recording, so `time` may fall.'
          format: date-time
        notbefore:
          type: string
          description: 'Of what a look at the vendor found: it happened between this moment, the last at which it was known to be otherwise,
            and `time`, that of the look. Absent where `time` is when it happened.'
          format: date-time
        datacontenttype:
          type: string
          const: application/json
        dataschema:
          type: string
          description: Where the service publishes the schema of `data`.
          format: uri
        cursor:
          type: string
          description: 'The place of this very event in the feed: reading on `after` it gives the next one. Opaque.'
        recordedtime:
          type: string
          description: When the ledger wrote it down.
          format: date-time
        revision:
          type: integer
          description: 'Place in the stream of its room: 0, 1, 2, …'
        life:
          type: integer
          description: 'Of a fact: the life of the room id that it belongs to, as known when it was recorded; 0 = a look at a room that
            never was there. Absent where it was not written down yet.'
        origin:
          type: string
          enum:
            - callback
            - command
            - reconciliation
          description: 'Where the ledger has it from. `reconciliation`: a look at the vendor found it, and no callback had reported it by
            then.'
        timesource:
          type: string
          enum:
            - eventTime
            - createTime
            - received
            - observed
          description: "Where `time` is from: the vendor's clock, its time of creation in whole seconds, the receipt, or a look at the
            vendor."
        authtype:
          type: string
          enum:
            - app_user
            - api_key
            - system
            - unknown
          description: "The kind of `authid`: an account of the vendor's, a credential of this service or of the vendor's REST API, the
            platform itself, or not known."
        authid:
          type: string
          description: The actor.
        partitionkey:
          type: string
          description: 'The room id: all that is of one room keeps its order where this is the key of a partition.'
        correlationid:
          type: string
          description: "The same for a request, its outcomes and the fact that confirms it: the operation's id. Of other facts their own id."
        causationid:
          type: string
          description: Id of the event that led to this one.
        operationid:
          type: string
          description: The operation that this is a part of.
        attribution:
          type: string
          enum:
            - unique
            - ambiguous
          description: 'Of a fact with an `operationid`: whether another operation could have caused it as well.'
        erasureid:
          type: string
          description: 'Of an event that named an account which was erased: the newest such erasure.'
        data:
          type: object
          description: What happened; its shape goes by `type`.
      required:
        - specversion
        - id
        - source
        - type
        - subject
        - time
        - datacontenttype
        - dataschema
        - cursor
        - recordedtime
        - revision
        - origin
        - timesource
        - authtype
        - authid
        - partitionkey
        - data
      additionalProperties: false
      description: "An event as the feed shows it: CloudEvents 1.0 in structured mode, with extensions of the ledger's own. The
        published schemas are generated from this definition (`npm run schemas`)."
    RoomCreatedEvent:
      title: RoomCreatedEvent
      description: A room was made; with it a life of the room id begins.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomCreated
            dataschema:
              pattern: /schemas/RoomCreated/1$
            data:
              $ref: '#/components/schemas/RoomCreated'
    RoomUpdatedEvent:
      title: RoomUpdatedEvent
      description: 'Attributes of a room were set: the fields as sent, perhaps to what they were.'
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomUpdated
            dataschema:
              pattern: /schemas/RoomUpdated/1$
            data:
              $ref: '#/components/schemas/RoomUpdated'
    OwnerChangedEvent:
      title: OwnerChangedEvent
      description: A room has another owner.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.OwnerChanged
            dataschema:
              pattern: /schemas/OwnerChanged/1$
            data:
              $ref: '#/components/schemas/OwnerChanged'
    RoomDestroyedEvent:
      title: RoomDestroyedEvent
      description: A room is gone; with it its life ends.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomDestroyed
            dataschema:
              pattern: /schemas/RoomDestroyed/1$
            data:
              $ref: '#/components/schemas/RoomDestroyed'
    RoomMetadataSetEvent:
      title: RoomMetadataSetEvent
      description: Entries of a room's metadata were set.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomMetadataSet
            dataschema:
              pattern: /schemas/RoomMetadataSet/1$
            data:
              $ref: '#/components/schemas/RoomMetadataSet'
    RoomMetadataDeletedEvent:
      title: RoomMetadataDeletedEvent
      description: Entries of a room's metadata were deleted.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomMetadataDeleted
            dataschema:
              pattern: /schemas/RoomMetadataDeleted/1$
            data:
              $ref: '#/components/schemas/RoomMetadataDeleted'
    RoomAdminsChangedEvent:
      title: RoomAdminsChangedEvent
      description: Accounts became administrators of a room, or are none any more.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomAdminsChanged
            dataschema:
              pattern: /schemas/RoomAdminsChanged/1$
            data:
              $ref: '#/components/schemas/RoomAdminsChanged'
    RoomObservedEvent:
      title: RoomObservedEvent
      description: 'The vendor was asked about a room: how it then was, or that it was not there.'
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomObserved
            dataschema:
              pattern: /schemas/RoomObserved/1$
            data:
              $ref: '#/components/schemas/RoomObserved'
    RoomCreationRequestedEvent:
      title: RoomCreationRequestedEvent
      description: A client asked for a room to be created.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomCreationRequested
            dataschema:
              pattern: /schemas/RoomCreationRequested/1$
            data:
              $ref: '#/components/schemas/RoomCreationRequested'
    RoomUpdateRequestedEvent:
      title: RoomUpdateRequestedEvent
      description: A client asked for attributes of a room to be set.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomUpdateRequested
            dataschema:
              pattern: /schemas/RoomUpdateRequested/1$
            data:
              $ref: '#/components/schemas/RoomUpdateRequested'
    OwnerChangeRequestedEvent:
      title: OwnerChangeRequestedEvent
      description: A client asked for another owner.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.OwnerChangeRequested
            dataschema:
              pattern: /schemas/OwnerChangeRequested/1$
            data:
              $ref: '#/components/schemas/OwnerChangeRequested'
    RoomDestructionRequestedEvent:
      title: RoomDestructionRequestedEvent
      description: A client asked for a room to be destroyed.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RoomDestructionRequested
            dataschema:
              pattern: /schemas/RoomDestructionRequested/1$
            data:
              $ref: '#/components/schemas/RoomDestructionRequested'
    RequestAcceptedEvent:
      title: RequestAcceptedEvent
      description: The vendor said OK; the fact that confirms it is yet to come.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RequestAccepted
            dataschema:
              pattern: /schemas/RequestAccepted/1$
            data:
              $ref: '#/components/schemas/RequestAccepted'
    RequestRejectedEvent:
      title: RequestRejectedEvent
      description: The vendor refused, or did not do what it had said OK to or given no clear answer to.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RequestRejected
            dataschema:
              pattern: /schemas/RequestRejected/1$
            data:
              $ref: '#/components/schemas/RequestRejected'
    RequestUnresolvedEvent:
      title: RequestUnresolvedEvent
      description: The vendor gave no clear answer; the service is finding out.
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.RequestUnresolved
            dataschema:
              pattern: /schemas/RequestUnresolved/1$
            data:
              $ref: '#/components/schemas/RequestUnresolved'
    SubjectErasedEvent:
      title: SubjectErasedEvent
      description: 'Events of the room named an account that was erased: copies of them are to be deleted.'
      allOf:
        - $ref: '#/components/schemas/CloudEvent'
        - properties:
            type:
              const: room-ledger.SubjectErased
            dataschema:
              pattern: /schemas/SubjectErased/1$
            data:
              $ref: '#/components/schemas/SubjectErased'
    RoomCreated:
      title: RoomCreated
      description: A room was made; with it a life of the room id begins.
      type: object
      properties:
        roomId:
          type: string
        owner:
          type: string
        info:
          $ref: '#/components/schemas/RoomInfo'
      required:
        - roomId
        - info
      additionalProperties: false
    RoomUpdated:
      title: RoomUpdated
      description: 'Attributes of a room were set: the fields as sent, perhaps to what they were.'
      type: object
      properties:
        roomId:
          type: string
        info:
          $ref: '#/components/schemas/RoomInfo'
      required:
        - roomId
        - info
      additionalProperties: false
    OwnerChanged:
      title: OwnerChanged
      description: A room has another owner.
      type: object
      properties:
        roomId:
          type: string
        from:
          type: string
          description: The owner before, by the word of the vendor; of what reconciliation found, by what the ledger knew.
        to:
          type: string
      required:
        - roomId
        - to
      additionalProperties: false
    RoomDestroyed:
      title: RoomDestroyed
      description: A room is gone; with it its life ends.
      type: object
      properties:
        roomId:
          type: string
        cause:
          type:
            - string
            - 'null'
          description: The vendor's EventType as sent; `null` where it said none, and when reconciliation found the room gone.
        statistics:
          $ref: '#/components/schemas/Statistics'
        lastInfo:
          type: object
          additionalProperties: false
          properties:
            owner:
              type: string
            viewCount:
              type: integer
            roomName:
              type: string
            maxMemberCount:
              type: integer
            isMessageDisabled:
              type: boolean
            coverUrl:
              type: string
            category:
              type: array
              items:
                type: integer
            activityStatus:
              type: integer
            isPublicVisible:
              type: boolean
            takeSeatMode:
              type: string
            notice:
              type: string
            roomType:
              type: string
            seatTemplate:
              type: string
            isSeatEnabled:
              type: boolean
            maxSeatCount:
              type: integer
            customInfo:
              type: string
            backgroundUrl:
              type: string
            isUnlimitedRoomEnabled:
              type: boolean
          description: The room as it was at its end.
      required:
        - roomId
        - cause
      additionalProperties: false
    RoomMetadataSet:
      title: RoomMetadataSet
      description: Entries of a room's metadata were set.
      type: object
      properties:
        roomId:
          type: string
        entries:
          type: object
          additionalProperties:
            type: string
      required:
        - roomId
        - entries
      additionalProperties: false
    RoomMetadataDeleted:
      title: RoomMetadataDeleted
      description: Entries of a room's metadata were deleted.
      type: object
      properties:
        roomId:
          type: string
        keys:
          type: array
          items:
            type: string
      required:
        - roomId
        - keys
      additionalProperties: false
    RoomAdminsChanged:
      title: RoomAdminsChanged
      description: Accounts became administrators of a room, or are none any more.
      type: object
      properties:
        roomId:
          type: string
        change:
          type: string
          enum:
            - add
            - delete
        admins:
          type: array
          items:
            type: string
      required:
        - roomId
        - change
        - admins
      additionalProperties: false
    RoomObserved:
      title: RoomObserved
      description: 'The vendor was asked about a room: how it then was, or that it was not there.'
      type: object
      properties:
        roomId:
          type: string
        exists:
          type: boolean
        owner:
          type: string
        info:
          $ref: '#/components/schemas/RoomInfo'
      required:
        - roomId
        - exists
      additionalProperties: false
    RoomCreationRequested:
      title: RoomCreationRequested
      description: A client asked for a room to be created.
      type: object
      properties:
        operationId:
          type: string
        roomId:
          type: string
        parameters:
          $ref: '#/components/schemas/OperationParameters'
        reason:
          type: string
        requestedBy:
          $ref: '#/components/schemas/Requester'
      required:
        - operationId
        - roomId
        - parameters
        - requestedBy
      additionalProperties: false
    RoomUpdateRequested:
      title: RoomUpdateRequested
      description: A client asked for attributes of a room to be set.
      type: object
      properties:
        operationId:
          type: string
        roomId:
          type: string
        parameters:
          $ref: '#/components/schemas/OperationParameters'
        reason:
          type: string
        requestedBy:
          $ref: '#/components/schemas/Requester'
      required:
        - operationId
        - roomId
        - parameters
        - requestedBy
      additionalProperties: false
    OwnerChangeRequested:
      title: OwnerChangeRequested
      description: A client asked for another owner.
      type: object
      properties:
        operationId:
          type: string
        roomId:
          type: string
        parameters:
          $ref: '#/components/schemas/OperationParameters'
        reason:
          type: string
        requestedBy:
          $ref: '#/components/schemas/Requester'
      required:
        - operationId
        - roomId
        - parameters
        - requestedBy
      additionalProperties: false
    RoomDestructionRequested:
      title: RoomDestructionRequested
      description: A client asked for a room to be destroyed.
      type: object
      properties:
        operationId:
          type: string
        roomId:
          type: string
        parameters:
          $ref: '#/components/schemas/OperationParameters'
        reason:
          type: string
        requestedBy:
          $ref: '#/components/schemas/Requester'
      required:
        - operationId
        - roomId
        - parameters
        - requestedBy
      additionalProperties: false
    RequestAccepted:
      title: RequestAccepted
      description: The vendor said OK; the fact that confirms it is yet to come.
      type: object
      properties:
        operationId:
          type: string
        vendor:
          $ref: '#/components/schemas/VendorAnswer'
        statistics:
          $ref: '#/components/schemas/Statistics'
      required:
        - operationId
        - vendor
      additionalProperties: false
    RequestRejected:
      title: RequestRejected
      description: The vendor refused, or did not do what it had said OK to or given no clear answer to.
      type: object
      properties:
        operationId:
          type: string
        vendor:
          $ref: '#/components/schemas/VendorAnswer'
        cause:
          type: string
          description: 'Why, where it was not the vendor that refused: `not-as-requested` after no clear answer, `accepted-but-not-done`
            after its OK (then in `vendor`).'
      required:
        - operationId
        - vendor
      additionalProperties: false
    RequestUnresolved:
      title: RequestUnresolved
      description: The vendor gave no clear answer; the service is finding out.
      type: object
      properties:
        operationId:
          type: string
        cause:
          type: string
        vendor:
          $ref: '#/components/schemas/VendorAnswer'
          description: The vendor's answer, if there was one.
      required:
        - operationId
        - cause
      additionalProperties: false
    SubjectErased:
      title: SubjectErased
      description: 'Events of the room named an account that was erased: copies of them are to be deleted.'
      type: object
      properties:
        erasureId:
          type: string
        cursors:
          type: array
          items:
            type: string
          description: Of the events, as the feed gives them out.
      required:
        - erasureId
        - cursors
      additionalProperties: false
    RoomInfo:
      title: RoomInfo
      type: object
      properties:
        roomName:
          type: string
        maxMemberCount:
          type: integer
        isMessageDisabled:
          type: boolean
        coverUrl:
          type: string
        category:
          type: array
          items:
            type: integer
        activityStatus:
          type: integer
        isPublicVisible:
          type: boolean
        takeSeatMode:
          type: string
        notice:
          type: string
        roomType:
          type: string
        seatTemplate:
          type: string
        isSeatEnabled:
          type: boolean
        maxSeatCount:
          type: integer
        customInfo:
          type: string
        backgroundUrl:
          type: string
        isUnlimitedRoomEnabled:
          type: boolean
      additionalProperties: false
      description: Attributes of a room. A field that is absent was not said; none is ever `null`.
    Statistics:
      title: Statistics
      type: object
      properties:
        totalViewers:
          type: integer
        totalGiftsSent:
          type: integer
        totalGiftCoins:
          type: integer
        totalUniqueGiftSenders:
          type: integer
        totalLikesReceived:
          type: integer
      additionalProperties: false
    OperationParameters:
      title: OperationParameters
      type: object
      properties:
        roomName:
          type: string
        maxMemberCount:
          type: integer
        isMessageDisabled:
          type: boolean
        coverUrl:
          type: string
        category:
          type: array
          items:
            type: integer
        activityStatus:
          type: integer
        isPublicVisible:
          type: boolean
        takeSeatMode:
          type: string
        notice:
          type: string
        roomType:
          type: string
        seatTemplate:
          type: string
        isSeatEnabled:
          type: boolean
        maxSeatCount:
          type: integer
        customInfo:
          type: string
        backgroundUrl:
          type: string
        isUnlimitedRoomEnabled:
          type: boolean
        owner:
          type: string
        newOwner:
          type: string
        isCloudRecordEnabled:
          type: boolean
          description: Whether the vendor records the room. Only a create sets it, and the vendor never reports it.
      additionalProperties: false
      description: 'The parameters of a command: `owner` on create, `newOwner` on change-owner, info fields on create and update.'
    Requester:
      title: Requester
      type: object
      properties:
        kind:
          type: string
          enum:
            - apiKey
            - oidc
        id:
          type: string
        onBehalfOf:
          type: string
      required:
        - kind
        - id
      additionalProperties: false
      description: 'The requester of a command: a credential, and the person it says it acts for.'
    VendorAnswer:
      title: VendorAnswer
      type: object
      properties:
        requestId:
          type: string
        errorCode:
          type: integer
        errorInfo:
          type: string
      additionalProperties: false
      description: The vendor's answer to a call. Absent fields were not in it (or there was none).
    Page:
      title: EventsPage
      type: object
      description: 'Some events, and where to read on. Both may be as before: then there was nothing new.'
      properties:
        events:
          type: array
          items:
            oneOf:
              - $ref: '#/components/schemas/RoomCreatedEvent'
              - $ref: '#/components/schemas/RoomUpdatedEvent'
              - $ref: '#/components/schemas/OwnerChangedEvent'
              - $ref: '#/components/schemas/RoomDestroyedEvent'
              - $ref: '#/components/schemas/RoomMetadataSetEvent'
              - $ref: '#/components/schemas/RoomMetadataDeletedEvent'
              - $ref: '#/components/schemas/RoomAdminsChangedEvent'
              - $ref: '#/components/schemas/RoomObservedEvent'
              - $ref: '#/components/schemas/RoomCreationRequestedEvent'
              - $ref: '#/components/schemas/RoomUpdateRequestedEvent'
              - $ref: '#/components/schemas/OwnerChangeRequestedEvent'
              - $ref: '#/components/schemas/RoomDestructionRequestedEvent'
              - $ref: '#/components/schemas/RequestAcceptedEvent'
              - $ref: '#/components/schemas/RequestRejectedEvent'
              - $ref: '#/components/schemas/RequestUnresolvedEvent'
              - $ref: '#/components/schemas/SubjectErasedEvent'
        cursor:
          type: string
          description: Read on `after` this. It moves on also where the filter leaves everything out.
      required:
        - events
        - cursor
      additionalProperties: false
    DeliveredEvent:
      title: DeliveredEvent
      oneOf:
        - $ref: '#/components/schemas/RoomCreatedEvent'
        - $ref: '#/components/schemas/RoomUpdatedEvent'
        - $ref: '#/components/schemas/OwnerChangedEvent'
        - $ref: '#/components/schemas/RoomDestroyedEvent'
        - $ref: '#/components/schemas/RoomMetadataSetEvent'
        - $ref: '#/components/schemas/RoomMetadataDeletedEvent'
        - $ref: '#/components/schemas/RoomAdminsChangedEvent'
        - $ref: '#/components/schemas/RoomObservedEvent'
        - $ref: '#/components/schemas/RoomCreationRequestedEvent'
        - $ref: '#/components/schemas/RoomUpdateRequestedEvent'
        - $ref: '#/components/schemas/OwnerChangeRequestedEvent'
        - $ref: '#/components/schemas/RoomDestructionRequestedEvent'
        - $ref: '#/components/schemas/RequestAcceptedEvent'
        - $ref: '#/components/schemas/RequestRejectedEvent'
        - $ref: '#/components/schemas/RequestUnresolvedEvent'
        - $ref: '#/components/schemas/SubjectErasedEvent'
        - $ref: '#/components/schemas/TestEvent'
    DeliveryHeaders:
      title: DeliveryHeaders
      type: object
      properties:
        webhook-id:
          type: string
          description: The `id` of the event; of a batch, an id of its own. The same when the delivery is repeated.
        webhook-timestamp:
          type: string
          pattern: ^\d+$
          description: Seconds since 1970 at which this attempt was made.
        webhook-signature:
          type: string
          pattern: ^v1,[A-Za-z0-9+/]+=*( v1,[A-Za-z0-9+/]+=*)*$
          description: '`v1,` and the HMAC-SHA256 in base64 of `{webhook-id}.{webhook-timestamp}.{body}`; one for each valid secret,
            separated by spaces.'
      required:
        - webhook-id
        - webhook-timestamp
        - webhook-signature
    TestEvent:
      title: TestEvent
      type: object
      description: What `POST /v1/webhooks/{name}/test` sends. It is not in the ledger.
      properties:
        specversion:
          const: '1.0'
        id:
          type: string
        source:
          type: string
        type:
          const: room-ledger.Test
        subject:
          type: string
          description: Name of the webhook.
        time:
          type: string
          format: date-time
        datacontenttype:
          const: application/json
        data:
          type: object
          properties:
            webhook:
              type: string
              description: Name of the webhook.
          required:
            - webhook
          additionalProperties: false
      required:
        - specversion
        - id
        - source
        - type
        - subject
        - time
        - datacontenttype
        - data
      additionalProperties: false
