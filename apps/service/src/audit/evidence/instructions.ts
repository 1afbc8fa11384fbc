import { evidenceFileNames as names } from '#audit/export/verify'

interface EvidenceDescription {
  readonly roomId: string | undefined
  readonly account: string | undefined
  readonly life: number | undefined
  readonly from: string | undefined
  readonly to: string | undefined
  readonly hasEarlierCheckpoint: boolean
  readonly hasScript: boolean
  readonly expiredBefore: string | undefined
}

const enclosedCheckpointWarning = {
  en: `\n   ${names.earlierCheckpoint} is the sender's copy, and proves nothing until you compare it with yours.`,
  zh: `\n   ${names.earlierCheckpoint} 是发送方提供的副本，与您自己的检查点比对之前不能证明任何事情。`,
}

/** Writes the README of an evidence download. It omits the key's fingerprint, because the auditor must get that from another source. */
export const writeInstructions = ({
  roomId,
  account,
  life,
  from,
  to,
  hasEarlierCheckpoint,
  hasScript,
  expiredBefore,
}: EvidenceDescription): string => {
  const checkpointOption = hasEarlierCheckpoint ? ` --checkpoint ${names.earlierCheckpoint}` : ''
  const scriptStep = `
   With Node 20 or later, you can extract all files and run this command instead:

   node verify.mjs ${names.export} --key ${names.key} --rotations ${names.rotations}${checkpointOption} --all-owner-changes
`
  const warning = hasEarlierCheckpoint ? enclosedCheckpointWarning : { en: '', zh: '' }
  const expiryNotice =
    expiredBefore === undefined ? '' : `\nRecords from before ${expiredBefore} may have expired under the retention policy.\n`
  return `Room Ledger evidence

Room:    ${roomId === undefined ? 'all rooms' : JSON.stringify(roomId)}${life === undefined ? '' : `, broadcast ${life}`}${account === undefined ? '' : `\nOwner:   ${JSON.stringify(account)}`}
From:    ${from ?? 'the first record'}
Before:  ${to ?? 'the time of the download'}
${expiryNotice}
How to verify it, without a network

1. Extract verify.html from this ZIP file, and open it in a browser.
2. Under "Export to verify", select the ZIP file itself, or all of its extracted files.${hasScript ? scriptStep : ''}
3. The report must begin with "Verified". Read "What may be missing", and then the owner changes and takedowns.
4. Compare the key fingerprint in the result with one that you obtained separately. A key inside
   this archive proves nothing by itself. If you do not trust the sender, also take the verifier
   from a release of Room Ledger.
5. In the second field, select the ZIP file that you kept from your last audit, or pass it as --earlier.
   A change that no erasure can make then fails. Read "Changes since your last audit", and ask for
   the request behind each erasure. Without that file or its ${names.checkpoint},
   the report shows only what the ledger signs today.${warning.en}
6. Keep this ZIP file, and protect it as personal data. Next time, request the whole record. For
   anything less, send the operators ${names.checkpoint} as an attachment.

验证方法（无需联网）

1. 从本压缩包中解压出 verify.html，并用浏览器打开。
2. 在“要验证的导出文件”中选择本压缩包，或解压出的全部文件。
3. 报告应以“已验证”开头。请先阅读“可能缺失的内容”，再查看房主变更和关停记录。
4. 请将结果中的公钥指纹与您通过其他渠道获得的指纹进行比对。压缩包内的公钥本身不能证明任何事情。
5. 请同时选择您在上次审计时保存的 ZIP 文件，抹除不可能造成的改动将无法通过验证。请阅读“上次审计以来的变动”，并索取每次抹除的申请。
   没有该文件或其中的 ${names.checkpoint} 时，报告只反映账本今天签名的内容。${warning.zh}
6. 请保存本 ZIP 文件，并将其作为个人数据加以保护。下次请索取完整记录；如只索取一部分，请以附件形式将 ${names.checkpoint} 发给运营方。
`
}
