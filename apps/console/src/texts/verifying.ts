/** UI strings shared by the console and the offline verifier page. */
export const verifierTexts = {
  en: {
    verify: 'Verify an export',
    verifyDetail: 'The file is verified in your browser and is not uploaded.',
    selectEvidence: 'For an evidence download, select all of its extracted files at once. For a single export, also paste the key.',
    exportToVerify: 'Export to verify',
    ledgerKey: 'Ledger public key (PEM or verifier string)',
    options: 'Options',
    olderCheckpoint: 'Earlier checkpoint that the export must be consistent with',
    rotations: 'If the key was rotated, the response of GET /v1/audit/public-keys',
    allowUnsealed: 'Accept an export that has no seal',
    verifying: 'Verifying',
    notVerified: 'Not verified',
  },
  zh: {
    verify: '验证导出文件',
    verifyDetail: '文件仅在您的浏览器中验证，不会上传。',
    selectEvidence: '如为证据包，请一次选择解压出的全部文件；如为单个导出文件，还需粘贴公钥。',
    exportToVerify: '要验证的导出文件',
    ledgerKey: '账本的公钥（PEM 或校验串）',
    options: '选项',
    olderCheckpoint: '导出文件须与之一致的旧检查点',
    rotations: '如果密钥已轮换，请填入 GET /v1/audit/public-keys 的响应',
    allowUnsealed: '接受没有封签的文件',
    verifying: '正在验证',
    notVerified: '未通过验证',
  },
}
