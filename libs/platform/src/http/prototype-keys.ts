/**
 * Checks whether a key is `prototype` or is inherited from `Object.prototype`. No field of the API has such a name. Some libraries drop
 * these keys silently, so they must be rejected explicitly for the client to notice.
 */
export const isPrototypeKey = (key: string): boolean => key === 'prototype' || key in Object.prototype
