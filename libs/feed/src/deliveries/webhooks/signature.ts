import { createHmac, randomBytes } from 'node:crypto'

// Signs deliveries according to Standard Webhooks (standardwebhooks.com), so that a receiver can verify who sent a delivery and when.

const secretPrefix = 'whsec_'
/** The secret lengths that the specification allows. */
const secretBytes = { min: 24, max: 64 }

/** Generates a secret in the format that Standard Webhooks libraries accept. */
export const generateWebhookSecret = (): string => secretPrefix + randomBytes(32).toString('base64')

/** Returns a validation message, or undefined if the secret is valid. */
export const validateWebhookSecret = (secret: string): string | undefined => {
  const encodedKey = secret.slice(secretPrefix.length)
  if (!secret.startsWith(secretPrefix) || !/^[A-Za-z0-9+/]+={0,2}$/.test(encodedKey)) {
    return `must be ${secretPrefix} followed by base64`
  }
  const size = Buffer.from(encodedKey, 'base64').length
  return size < secretBytes.min || size > secretBytes.max ? `must encode ${secretBytes.min} to ${secretBytes.max} bytes` : undefined
}

/**
 * @param secrets All active secrets. Each adds one signature.
 * @param id The delivery ID, which stays the same across retries.
 * @param timestamp Unix time in seconds.
 */
export const createSignatureHeaders = (
  secrets: readonly string[],
  id: string,
  timestamp: number,
  body: string,
): Record<string, string> => ({
  'webhook-id': id,
  'webhook-timestamp': String(timestamp),
  'webhook-signature': secrets.map((secret) => `v1,${sign(secret, `${id}.${timestamp}.${body}`)}`).join(' '),
})

const sign = (secret: string, content: string): string =>
  createHmac('sha256', Buffer.from(secret.slice(secretPrefix.length), 'base64'))
    .update(content)
    .digest('base64')
