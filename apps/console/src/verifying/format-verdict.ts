import { formatVerifierMessage } from '#audit/export/verify'
import { verifierTexts } from '../texts/verifying.js'
import { chineseMessages } from './chinese.js'
import type { FileVerdict } from './file-verdict.js'

/** Formats a verdict as lines of text: the overall result first, followed by the details. */
export const formatVerdict = ({ is, sentences }: FileVerdict, language: 'en' | 'zh'): readonly string[] => {
  const lines = sentences.map((sentence) => formatVerifierMessage(sentence, language === 'zh' ? chineseMessages : undefined))
  if (is === 'verified') {
    return lines
  }
  return [verifierTexts[language].notVerified, ...lines.slice(is === 'not-verified' ? 1 : 0)]
}
