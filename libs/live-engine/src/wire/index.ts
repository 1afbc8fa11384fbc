/**
 * The vendor's wire protocol: command names, signatures, limits, and error codes. The client and the sandbox both use it. Start with
 * `commands.ts`.
 */
export * from './callback-query.js'
export * from './callback-sign.js'
export * from './commands.js'
export * from './error-codes.js'
export * from './json.js'
export * from './limits.js'
export * from './requests.js'
export * from './user-sig.js'
