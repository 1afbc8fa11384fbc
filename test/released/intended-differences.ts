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
  // The list for dashboards names staff only on request.
  /^\/v1\/broadcasts(\?[^.]*)?\.answer\.items\[\d+\]\.ending\.(requestedBy|reason|actor) is gone$/,
  // Both lists share the ending's schema, in which `actor` is therefore optional.
  /^get \/v1\/(audit\/)?broadcasts 200\.items\[\]\.ending has lost variant 2$/,
]

export const withoutIntendedDifferences = (differences: readonly string[]): readonly string[] =>
  differences.filter((difference) => !intendedDifferences.some((pattern) => pattern.test(difference)))
