/** A timer can fire slightly early. Its task must then wait for the following second. */
const minDelayMs = 10

/** An interval for a `PeriodicTask` that runs once a second. All such tasks run at the same moment, so they wake the process only once. */
export const msUntilNextSecond = (): number => {
  const delayMs = Math.ceil(1_000 - (performance.now() % 1_000))
  return delayMs < minDelayMs ? delayMs + 1_000 : delayMs
}
