/**
 * Checks whether a key is `prototype` or a property of `Object.prototype`. No field of the API has such a name. These keys must be rejected
 * explicitly, because some libraries drop them silently and the client would never see an error.
 */
export const isPrototypeKey = (key: string): boolean => key === 'prototype' || key in Object.prototype
