import type { Auditor, AuditLog, CheckpointStream } from '#audit'
import type { Forwarding, Webhooks } from '#feed/deliveries'
import type { Directory } from '#index'
import type { EventStore } from '#store'
import type { Feed } from '#feed'
import type {
  AccessLog,
  Anomalies,
  CallbackImport,
  CallbackReceiver,
  DriftHold,
  Erasures,
  Freshness,
  OperationRunner,
  PageMemory,
  Quarantine,
  ReconcileParts,
  Reviews,
  RoomLedger,
} from '#ledger'
import type { CodeFlow, FlowSecrets, Identify, KnownKey, SealedCookie, Sessions } from '#platform'
import type { Projections } from '#store/projections'
import type { CallbackMonitor } from './callbacks/callback-monitor.js'
import type { LineSender } from './audit/export/send-lines.js'
import type { Signing } from './audit/open-signing.js'
import type { Readers } from './feed/readers.js'
import type { Streams } from './feed/send-stream.js'
import type { IndexLag } from './health/lag.js'
import type { ServiceStatus } from './operating/status.js'

// The parts that the modules are built on, in groups. Each is a token for Nest by itself; `compose.ts` makes them.

export abstract class Rooms {
  abstract readonly ledger: RoomLedger
  abstract readonly directory: Directory
  abstract readonly projections: Projections
  abstract readonly fresh: Freshness
  abstract readonly pages: PageMemory
  abstract readonly indexLag: () => Promise<IndexLag>
}

export abstract class Operations {
  abstract readonly run: OperationRunner
  abstract readonly settling: ReconcileParts
  abstract readonly driftHold: DriftHold
  abstract readonly status: () => Promise<ServiceStatus>
  abstract readonly apiKeys: () => readonly KnownKey[]
  abstract readonly erasures: Erasures
  /** The stand-in of the vendor keeps its state beside the ledger. */
  abstract readonly forgetAtSandbox: (account: string) => Promise<void>
  /** Steps that are left to the operator after an erasure, as sentences. */
  abstract readonly remaining: () => Promise<readonly string[]>
}

export abstract class Callbacks {
  abstract readonly receive: CallbackReceiver['receive']
  abstract readonly importLines: CallbackImport
  abstract readonly quarantine: Quarantine
  abstract readonly monitor: CallbackMonitor
}

export abstract class FeedServices {
  /** How others reach the service, without a slash at the end; with port 0 it is known when that listens. */
  abstract readonly address: { url: string }
  abstract readonly feed: Feed
  abstract readonly streams: Streams
  abstract readonly consumers: Readers
}

export abstract class Deliveries {
  abstract readonly feed: Feed
  abstract readonly webhooks: Webhooks
  /** To the backends that have had the vendor's callbacks before. */
  abstract readonly forwarding: Forwarding
  /** The settings and the progress of the webhooks. */
  abstract readonly registered: Readers
  /** Says why events cannot go to an address. */
  abstract readonly addressProblem: (url: string) => string | undefined
}

/** Sign-in of browsers, and the console's view of the service. */
export abstract class SigningIn {
  abstract readonly identify: Identify
  abstract readonly sessions: Sessions
  /** For people with an account of the issuer. `pending`: the cookie that their browser keeps while they are there. */
  abstract readonly oidc: { readonly flow: CodeFlow; readonly pending: SealedCookie<FlowSecrets & { readonly to: string }> } | undefined
  abstract readonly about: {
    readonly sandbox: boolean
    readonly sdkAppId: number
    readonly store: 'sqlite' | 'eventstoredb'
  }
}

export abstract class Audit {
  abstract readonly store: EventStore
  abstract readonly log: AuditLog
  abstract readonly auditor: Auditor
  abstract readonly checkpoints: CheckpointStream
  abstract readonly signing: Signing
  abstract readonly lineSender: LineSender
  abstract readonly accessLog: AccessLog
  abstract readonly anomalies: Anomalies
  abstract readonly review: Reviews
}
