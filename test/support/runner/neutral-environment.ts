/**
 * Variables that Kubernetes sets, or that Node, gRPC, PostgreSQL's clients, and OpenTelemetry read by themselves. The service gets its
 * settings from each test.
 */
const ambientVariable = /_proxy$|^PG[A-Z]|^OTEL_|^KUBERNETES_/i

/** Keeps the shell that runs the tests from changing their result. Runs once, and every test process inherits the effect. */
export const setup = (): void => {
  // Ubuntu's default of 002 would make the tests' key files group-writable, which the service rejects.
  process.umask(0o022)
  for (const name of Object.keys(process.env)) {
    if (ambientVariable.test(name)) {
      delete process.env[name]
    }
  }
}
