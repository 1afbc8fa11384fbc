/** The maximum size of a request body. */
export const maxBodyBytes = 256 * 1024
