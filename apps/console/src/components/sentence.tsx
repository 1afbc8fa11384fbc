/** Surrounds each name in a sentence. It is a Unicode noncharacter, which is reserved for internal use like this. */
const nameDelimiter = '\uFDD0'

/** Marks an account or key name, so that `Sentence` can emphasize it wherever a translation places it. */
export const markName = (name: string): string => `${nameDelimiter}${name.replaceAll(nameDelimiter, '\uFFFD')}${nameDelimiter}`

/** Removes the marks that `markName` added, for use in an attribute. */
export const toPlainText = (sentence: string): string => sentence.replaceAll(nameDelimiter, '')

/** Displays a sentence with its names emphasized, so that an account such as `try` is not read as an ordinary word. */
export const Sentence = ({ text }: { readonly text: string }) => (
  <span className="sentence">
    {text.split(nameDelimiter).map((part, index) => (index % 2 === 0 ? part : <strong key={index}>{part}</strong>))}
  </span>
)
