import { writeFile } from 'node:fs/promises'
import { generateSchemaFiles } from './files.js'

// The entry point of `npm run schemas`. Run it after changing an event type, to regenerate the published schemas.
for (const [path, text] of Object.entries(await generateSchemaFiles())) {
  await writeFile(path, text)
}
