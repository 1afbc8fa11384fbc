/** The files of an evidence download that the verifier reads. The offline page recognizes them by name. */
export const evidenceFileNames = {
  export: 'export.ndjson',
  key: 'public-key.txt',
  rotations: 'key-rotations.json',
  checkpoint: 'checkpoint.txt',
  earlierCheckpoint: 'earlier-checkpoint.txt',
} as const
