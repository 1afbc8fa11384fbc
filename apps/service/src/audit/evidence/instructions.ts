import { evidenceFileNames as names } from '#audit/export/verify'

interface EvidenceDescription {
  readonly roomId: string | undefined
  readonly from: string | undefined
  readonly to: string | undefined
  readonly hasEarlierCheckpoint: boolean
  readonly hasScript: boolean
  readonly expiredBefore: string | undefined
}

const withEarlierCheckpoint = {
  en: `Also select the ${names.checkpoint} that you kept from your last audit, or pass it as --checkpoint.
   ${names.earlierCheckpoint} is the sender's copy, and proves nothing until you compare it with yours.
   "Verified" does not mean that the past is unchanged. Read "What the older checkpoint vouches for",
   compare each row with your earlier report, and ask for the erasure request or the import behind a remark.`,
  zh: `请同时选择您在上次审计时保存的 ${names.checkpoint}。${names.earlierCheckpoint} 是发送方提供的副本，与您自己的检查点比对之前不能证明任何事情。
   “已验证”不表示过去的记录没有变化。请阅读“旧检查点能证明什么”，将各行与上次的报告比对，并就带备注的行索取抹除申请或导入文件。`,
}
const withoutEarlierCheckpoint = {
  en: 'Without an earlier checkpoint, the report shows only what the ledger signs today.',
  zh: '没有旧检查点时，报告只反映账本今天签名的内容。',
}

/** Writes the README of an evidence download. It omits the key's fingerprint, because the auditor must get that from another source. */
export const writeInstructions = ({ roomId, from, to, hasEarlierCheckpoint, hasScript, expiredBefore }: EvidenceDescription): string => {
  const checkpointOption = hasEarlierCheckpoint ? ` --checkpoint ${names.earlierCheckpoint}` : ''
  const scriptStep = `
   With Node 20 or later, you can extract all files and run this command instead:

   node verify.mjs ${names.export} --key ${names.key} --rotations ${names.rotations}${checkpointOption} --all-owner-changes
`
  const checkpointStep = hasEarlierCheckpoint ? withEarlierCheckpoint : withoutEarlierCheckpoint
  const expiryNotice =
    expiredBefore === undefined ? '' : `\nRecords from before ${expiredBefore} may have expired under the retention policy.\n`
  return `Room Ledger evidence

Room:    ${roomId === undefined ? 'all rooms' : JSON.stringify(roomId)}
From:    ${from ?? 'the first record'}
Before:  ${to ?? 'the time of the download'}
${expiryNotice}
How to verify it, without a network

1. Extract verify.html from this ZIP file, and open it in a browser.
2. Under "Export to verify", select the ZIP file itself, or all of its extracted files.${hasScript ? scriptStep : ''}
3. The report must begin with "Verified". Read "What may be missing", and then the owner changes.
4. Compare the key fingerprint in the result with one that you obtained separately. A key inside
   this archive proves nothing by itself. If you do not trust the sender, also take the verifier
   from a release of Room Ledger.
5. ${checkpointStep.en}
6. Keep the report and ${names.checkpoint}, and ask for your next evidence to be consistent with that checkpoint.

验证方法（无需联网）

1. 从本压缩包中解压出 verify.html，并用浏览器打开。
2. 在“要验证的导出文件”中选择本压缩包，或解压出的全部文件。
3. 报告应以“已验证”开头。请先阅读“可能缺失的内容”，再查看房主变更。
4. 请将结果中的公钥指纹与您通过其他渠道获得的指纹进行比对。压缩包内的公钥本身不能证明任何事情。
5. ${checkpointStep.zh}
6. 请保存报告和 ${names.checkpoint}，并要求下一份证据与该检查点保持一致。
`
}
