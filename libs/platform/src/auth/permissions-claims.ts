/** `scope` and `scp` are not among them, because many providers grant any scope that a client requests. */
export const defaultPermissionsClaims: readonly string[] = ['permissions', 'roles']
