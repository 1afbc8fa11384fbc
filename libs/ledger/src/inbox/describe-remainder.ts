import { listDamagedInboxFiles } from './inbox-file.js'

/** Describes the inbox data that an erasure's figures do not cover, one sentence per item. */
export const describeInboxRemainder = (dataDir: string, waiting: number): readonly string[] => {
  const sentences = listDamagedInboxFiles(dataDir).map(
    (name) => `The damaged inbox file ${name} in DATA_DIR may contain the account. Delete the file.`,
  )
  if (waiting > 0) {
    sentences.push(`The inbox has a backlog (callbacks waiting: ${waiting}) that these counts do not include. An erasure records it first.`)
  }
  return sentences
}
