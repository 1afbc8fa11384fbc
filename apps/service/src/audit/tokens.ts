// Injection tokens for the library objects that `AuditModule` provides.
import type { CheckpointStream } from '#audit'
import type { AccessLog, AnomalyListReader, ReviewRecorder } from '#ledger'
import { createToken } from '#platform/injection'

/** Reads the checkpoints that any instance has signed. */
export const CHECKPOINT_STREAM = createToken<CheckpointStream>('CHECKPOINT_STREAM')

/** The permanent log of requests that require the `audit:read` or `admin` scope. */
export const ACCESS_LOG = createToken<AccessLog>('ACCESS_LOG')

/** A function that lists anomalies. */
export const ANOMALY_FINDER = createToken<AnomalyListReader>('ANOMALY_FINDER')

/** A function that stores reviews of anomalies. */
export const REVIEW_RECORDER = createToken<ReviewRecorder>('REVIEW_RECORDER')
