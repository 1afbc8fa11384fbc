/**
 * What differs from the last release on purpose. Each entry matches a line that a failed test in this directory prints, and needs a line in
 * `CHANGELOG.md`. Put the reason in a comment above it.
 *
 * An entry applies to the interface of the last release, and to the responses about the data of every release.
 */
const intendedDifferences: readonly RegExp[] = [
  // A problem's title and explanation are written for people and may be reworded. Programs rely on its type and status.
  /^\/problems\/[\w-]+\.answer\.(title|meaning) was "[^"]+" and is "[^"]+"$/,
  // The descriptions in event schemas may also be reworded.
  /^\/schemas\/\w+\/\d+\.answer\.(properties\.\w+\.)?description was "[^"]+" and is "[^"]+"$/,
  // Only a command's own callback makes its credit certain.
  /\.attribution was "unique" and is "ambiguous"$/,
  // A pause is reported without `RETENTION_DAYS` too, so `days` and `before` can be null.
  /^get \/v1\/status 200\.retention has lost variant 2$/,
  // A request without a credential is not told why a projection stopped.
  /^\/health\/ready\.answer\.(info|details)\.projections\.[\w-]+\.stateReason is gone$/,
]

export const withoutIntendedDifferences = (differences: readonly string[]): readonly string[] =>
  differences.filter((difference) => !intendedDifferences.some((pattern) => pattern.test(difference)))
