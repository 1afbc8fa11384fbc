// Injection tokens for the library objects that `AuditModule` provides.

/** `CheckpointSigner`: signs checkpoints of the Merkle tree, and saves them in the store and in `AUDIT_CHECKPOINT_SINK`. */
export const CHECKPOINT_SIGNER = Symbol('CHECKPOINT_SIGNER')

/** `CheckpointStream`: reads the checkpoints that any instance has signed. */
export const CHECKPOINT_STREAM = Symbol('CHECKPOINT_STREAM')

/** `AccessLog`: the permanent log of requests that require the `audit:read` or `admin` scope. */
export const ACCESS_LOG = Symbol('ACCESS_LOG')

/** `AnomalyListReader`: a function that lists anomalies. */
export const ANOMALY_FINDER = Symbol('ANOMALY_FINDER')

/** `ReviewRecorder`: a function that stores reviews of anomalies. */
export const REVIEW_RECORDER = Symbol('REVIEW_RECORDER')
