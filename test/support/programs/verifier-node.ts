/** The Node that runs the standalone verifier. Set `TEST_VERIFIER_NODE` to the path of Node 20, the oldest that it supports. */
export const verifierNode = process.env['TEST_VERIFIER_NODE'] ?? process.execPath
