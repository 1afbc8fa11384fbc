import type { Problem, ProblemType } from '#client'
import { omitManualPaths } from './format.js'

/** For these types, the service's message tells a program which header or route to use. The Chinese titles give the same advice as these. */
const detailsForPeople: Readonly<Partial<Record<ProblemType, string>>> = {
  '/problems/accepted-but-not-done':
    'The vendor accepted the command, but the room does not show the change. It was probably not applied. Check the room before you retry.',
  '/problems/not-as-requested':
    "The vendor's response was inconclusive, and the room does not show the change. It was probably not applied. You can try again.",
  '/problems/vendor-throttled': 'The vendor is limiting requests. Nothing was changed. Try again shortly.',
  '/problems/operation-removed':
    'This command was submitted before, and its record has been removed, so it was not sent again. Check the room before you retry.',
  '/problems/retry-outdated':
    'The vendor throttled this command, and it may be outdated now, so it was not sent again. Check the room before you retry.',
  '/problems/precondition-failed': 'The room has changed, or someone else is changing it. Check the room before you retry.',
  '/problems/store-unavailable': 'The store is unavailable, so a change may or may not have taken effect. It is safe to try again shortly.',
  '/problems/webhook-exists':
    'A webhook with this name exists, and has other settings. Choose another name. To change its URL, select "Manage" and move it.',
  '/problems/issuer-unavailable': 'Could not reach the identity provider. Try again shortly.',
  '/problems/drift-not-held': 'The list of missing rooms has changed, or no longer needs a decision. Review it again.',
  '/problems/no-gap-to-resolve': 'This period contains no coverage gap that has ended. If a gap continues, wait until it has ended.',
}

/** The same for types that have other messages too, such as the reason why a key was rejected. Each pattern finds the advice for programs. */
const detailsForPeopleByAdvice: readonly (readonly [ProblemType, RegExp, string])[] = [
  ['/problems/unauthorized', /Authorization/, 'Your session ended before this request. Once you are signed in, try again.'],
  ['/problems/forbidden', /On-Behalf-Of/, 'You may not act on behalf of others. Leave "On behalf of" empty.'],
]

/** Returns a problem's English message without its advice for programs. */
export const describeProblem = ({
  type,
  detail,
  operationId,
  vendor,
  roomIds,
}: Problem & { readonly roomIds?: readonly string[] }): string => {
  const replacement = detailsForPeopleByAdvice.find(([adviceType, advice]) => adviceType === type && advice.test(detail ?? ''))
  const ownDetail = detailsForPeople[type as ProblemType] ?? replacement?.[2]
  if (ownDetail) {
    return ownDetail
  }
  if (type === '/problems/account-in-use' && roomIds) {
    return `The account is in use in these rooms: ${roomIds.join(', ')}. Transfer or destroy them first, or remove the account from their seats, admins, and text. If it has already left a room, select "Check with the vendor" there.`
  }
  // The message of every rejected command ends with advice about idempotency keys, which the console manages itself.
  if (operationId !== undefined && vendor) {
    return vendor.errorInfo || `The vendor rejected the request with code ${vendor.errorCode}.`
  }
  return omitManualPaths(detail ?? '')
}
