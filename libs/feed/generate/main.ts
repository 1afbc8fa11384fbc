import { writeFile } from 'node:fs/promises'
import { generateSchemaFiles } from './files.js'

// `npm run schemas`: writes the published schemas again after a type of event has changed.
for (const [path, text] of Object.entries(await generateSchemaFiles())) {
  await writeFile(path, text)
}
