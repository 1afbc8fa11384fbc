/** Bytes of a request's body. */
export const maxBodyBytes = 256 * 1024
