import { describeEvidence, formatVerifierMessage } from '#audit/export/verify'
import { verifierTexts } from '../texts/verifying.js'
import { chineseMessages } from './chinese.js'
import type { FileVerdict } from './file-verdict.js'

/** Formats a verdict as lines of text: the overall result first, followed by the details. */
export const formatVerdict = (result: FileVerdict, language: 'en' | 'zh'): readonly string[] => {
  const { is } = result
  const sentences = is === 'verified' ? [...result.sentences, ...describeEvidence(result.verdict)] : result.sentences
  const lines = sentences.map((sentence) => formatVerifierMessage(sentence, language === 'zh' ? chineseMessages : undefined))
  if (is === 'verified') {
    return lines
  }
  return [verifierTexts[language].notVerified, ...lines.slice(is === 'not-verified' ? 1 : 0)]
}
