// Parses a file with the official AsyncAPI parser and prints the result. It runs in a separate process, because the export conditions
// that the tests use would resolve the parser's dependencies to the wrong modules.
import { readFile } from 'node:fs/promises'
import { Parser } from '@asyncapi/parser'

const { document, diagnostics } = await new Parser().parse(await readFile(process.argv[2], 'utf8'))
const channels = document?.channels().all() ?? []
console.log(
  JSON.stringify({
    version: document?.version(),
    diagnostics,
    messages: Object.fromEntries(
      channels.map((channel) => [
        channel.address(),
        channel
          .messages()
          .all()
          .map((message) => message.name()),
      ]),
    ),
  }),
)
