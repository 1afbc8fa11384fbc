/** Matches the log line for a documented 502 or 503. The checks on the responses decide whether that status was justified. */
const documentedErrorPattern = /"statusCode":50[23]\b.*"msg":"request errored"/

/** Returns up to 20 lines of a program's output that report unexpected errors. */
export const findLoggedErrors = (output: string): string[] =>
  output
    .split('\n')
    .filter((line) => /"level":[56]0\b|^\s+at |unhandled/i.test(line) && !documentedErrorPattern.test(line))
    .map((line) => line.slice(0, 1500))
    .slice(0, 20)
