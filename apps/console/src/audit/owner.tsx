import { AccountLink, Id } from '../components/inline.js'
import { usePageStrings } from '../preferences/preferences.js'
import { auditListTexts } from '../texts/audit-lists.js'

/** Shows a room's owner in an audit list. Null means that the ledger does not know the owner. */
export const Owner = ({ account }: { readonly account: string | null }) => {
  const texts = usePageStrings(auditListTexts).ownerChanges
  if (account === null) {
    return <span className="unsure">{texts.unknownOwner}</span>
  }
  return (
    <Id value={account}>
      <AccountLink account={account} />
    </Id>
  )
}
