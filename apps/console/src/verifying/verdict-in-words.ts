import { formatVerifierMessage } from '#audit/export/verify'
import { verifying } from '../texts/verifying.js'
import { chineseMessages } from './chinese.js'
import type { FileVerdict } from './file-verdict.js'

/** @returns what it comes to, then the details, a line each */
export const verdictInWords = ({ is, sentences }: FileVerdict, language: 'en' | 'zh'): readonly string[] => {
  const inWords = sentences.map((sentence) => formatVerifierMessage(sentence, language === 'zh' ? chineseMessages : undefined))
  if (is === 'verified') {
    return inWords
  }
  return [verifying[language].notVerified, ...inWords.slice(is === 'not-verified' ? 1 : 0)]
}
