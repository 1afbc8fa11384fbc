import { createHmac, randomBytes } from 'node:crypto'

// Standard Webhooks (standardwebhooks.com): a receiver can check who sent a delivery, and when.

const prefix = 'whsec_'
/** Bytes that the specification allows. */
const sizes = { min: 24, max: 64 }

/** A new secret, in the format that Standard Webhooks libraries accept. */
export const generateWebhookSecret = (): string => prefix + randomBytes(32).toString('base64')

/** @returns what is wrong with a secret; undefined if it is valid */
export const validateWebhookSecret = (secret: string): string | undefined => {
  const size = Buffer.from(secret.slice(prefix.length), 'base64').length
  const isWellFormed = secret.startsWith(prefix) && /^[A-Za-z0-9+/]+={0,2}$/.test(secret.slice(prefix.length))
  if (!isWellFormed) {
    return `must be ${prefix} and base64`
  }
  return size < sizes.min || size > sizes.max ? `must hold ${sizes.min} to ${sizes.max} bytes` : undefined
}

/**
 * @param secrets all that are valid
 * @param id the same for each attempt
 * @param at seconds since 1970
 */
export const createSignatureHeaders = (secrets: readonly string[], id: string, at: number, body: string): Record<string, string> => ({
  'webhook-id': id,
  'webhook-timestamp': String(at),
  'webhook-signature': secrets.map((secret) => `v1,${signatureOf(secret, `${id}.${at}.${body}`)}`).join(' '),
})

const signatureOf = (secret: string, text: string): string =>
  createHmac('sha256', Buffer.from(secret.slice(prefix.length), 'base64'))
    .update(text)
    .digest('base64')
