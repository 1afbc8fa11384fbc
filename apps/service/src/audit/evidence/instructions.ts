import { evidenceFileNames as names } from '#audit/export/verify'

interface EvidenceDescription {
  readonly roomId: string | undefined
  readonly from: string | undefined
  readonly to: string | undefined
  readonly hasEarlierCheckpoint: boolean
  readonly expiredBefore: string | undefined
}

/** Writes the README of an evidence download. It omits the key's fingerprint, because the auditor must get that from another source. */
export const writeInstructions = ({ roomId, from, to, hasEarlierCheckpoint, expiredBefore }: EvidenceDescription): string => {
  const checkpointOption = hasEarlierCheckpoint ? ` --checkpoint ${names.earlierCheckpoint}` : ''
  const checkpointStep = hasEarlierCheckpoint
    ? `Check that ${names.earlierCheckpoint} is the checkpoint that you kept.`
    : 'Without an earlier checkpoint, nothing proves that the ledger was not rewritten before today.'
  const expiryNotice =
    expiredBefore === undefined ? '' : `\nRecords from before ${expiredBefore} may have expired under the retention policy.\n`
  return `Room Ledger evidence

Room:    ${roomId === undefined ? 'all rooms' : JSON.stringify(roomId)}
From:    ${from ?? 'the first record'}
Before:  ${to ?? 'the time of the download'}
${expiryNotice}
How to verify it, without a network

1. Extract all files of this archive into one directory.
2. Open verify.html in a browser. Under "Export to verify", select all the extracted files.
   With Node 20 or later, you can run this command instead:

   node verify.mjs ${names.export} --key ${names.key} --rotations ${names.rotations}${checkpointOption} --all-owner-changes

3. The result must begin with "Verified". It lists the owner changes that the events show.
4. Compare the key fingerprint in the result with one that you obtained separately. A key inside
   this archive proves nothing by itself. If you do not trust the sender, also take the verifier
   from a release of Room Ledger.
5. ${checkpointStep}
   Keep ${names.checkpoint}, and ask for your next evidence to be consistent with it.

验证方法（无需联网）

1. 将本压缩包中的所有文件解压到同一目录。
2. 用浏览器打开 verify.html，在“要验证的导出文件”中选择解压出的全部文件。
3. 验证通过后，结果会列出这些事件所显示的房主变更。
4. 请将结果中的公钥指纹与您通过其他渠道获得的指纹进行比对。压缩包内的公钥本身不能证明任何事情。
5. 请保存 ${names.checkpoint}，并要求下一份证据与它保持一致。
`
}
