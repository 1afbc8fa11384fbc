/**
 * The verifier's messages in English. `{name}` is a placeholder for a value. A translation has the same codes, but does not have to use
 * every placeholder.
 */
export const englishMessages = {
  // Phrases that are substituted for the `{where}` and `{what}` placeholders.
  line: 'Line {line}',
  'line-of-event': 'Line {line} (event {eventId})',
  'checkpoint-in-line': 'The checkpoint on line {line}',
  'older-checkpoint': 'The older checkpoint',
  'seal-in-line': 'The seal on line {line}',

  // Phrases that are substituted for the `{restore}` and `{range}` placeholders.
  restore: 'The ledger was restored (restore {number}, acknowledged by {by} on {date}, with the reason "{reason}")',
  'revision-range': 'revisions {from} to {to} of {stream}',
  'whole-stream': 'all events of {stream}',

  // Problems with a single line.
  'content-altered': '{where} was altered: its content does not match its hash.',
  'spelling-altered': "{where} was altered: its formatting differs from the ledger's.",
  emptied: '{where} was altered: its content was removed without a recorded erasure.',
  'event-altered': '{where} was altered: the ledger has a different event at this position.',
  'event-inserted': '{where} was inserted: the ledger has a different event at this position.',
  'event-moved': '{where} was moved: the ledger has a different event at this position.',
  'event-removed': 'An event was removed before line {line} (event {number} of the export).',
  'place-altered': "{where} was moved: its index is not greater than the previous line's.",
  'other-revision': '{where} is revision {revision} of {stream}, but revision {expected} was expected.',
  'other-filter': "{where} does not match the export's filter: either this line or the filter on line 1 was altered.",
  'proof-altered': '{where} was altered: its leaf, index, and proof do not match the signed root hash.',
  'proof-missing': '{where} is missing its index or proof.',
  'proof-added': '{where} has an index or proof, which only a filtered export should have.',
  'no-event': '{where} cannot be read as an event: {why}.',
  'no-first-line': '{where} cannot be read as an export header: {why}.',
  'is-first-line': 'it is an export header',
  'is-no-json': 'it is not a JSON object in UTF-8',
  'is-invalid': 'the field {field} is invalid',
  'is-unusual': "its formatting differs from the ledger's",

  // Problems with the file as a whole.
  'first-line-removed': '{where} is an event: the first line of the export was removed.',
  'first-line-altered': '{where} was altered: its fields disagree about whether the export is filtered.',
  'other-version': '{where} declares export format version {version}, but this verifier supports only versions {readable}.',
  'cut-off': 'The last line is missing: the file was cut off after line {line}, or that line was altered.',
  'lines-after-the-last': '{where} appears after the last line of the export.',
  'other-number': '{where} declares {said} events, but the file contains {events}.',
  'other-size': '{where} and the checkpoint on line {last} have different sizes: one of them was altered.',
  'other-origin': '{where} and the checkpoint on line {last} have different origins: one of them was altered.',
  'other-root': "The events do not match the checkpoint's root hash.",
  'list-altered': '{where} was altered: its list of leaf hashes differs from the list that the ledger wrote.',
  'seal-missing': '{where} has no seal, so events may have been removed from the export.',
  'seal-lost': '{where} has lost its seal, so events may have been removed from the export.',
  'not-as-sealed': 'The file does not match its seal: something before the last line was altered, such as the filter on line 1.',

  // Problems with keys and checkpoints.
  'no-checkpoint': '{what} is not a valid checkpoint.',
  'other-ledger': '{what} belongs to the ledger {origin}, but the provided key belongs to {given}.',
  'signature-altered': '{what} was altered: its signature does not match.',
  'other-key': '{what} is not signed by the provided key ({keys}).',
  'enclosed-altered':
    '{file} was altered, or belongs to another download. The export itself is intact. Get the evidence again, because your next audit relies on that file.',
  'older-of-another': 'The older checkpoint belongs to another ledger: {origin}.',
  'events-lost': 'The older checkpoint covers {older} events, but the ledger had only {size} when this export was made: events were lost.',
  'events-rewritten': 'The first {older} events do not match the older checkpoint.',
  'not-compared':
    'The verifier did not compare the checkpoints: this filtered export has no consistency proof for the older checkpoint. Download the evidence again, and paste the earlier checkpoint.txt into "Earlier checkpoint". For an export through the API, add consistentWith={older}.',
  'lost-in-restore': '{problem} Cause: the older checkpoint is from the part of the log that was lost in a restore. {restore}.',
  'maybe-lost-in-restore': '{problem} The older checkpoint may be from a part of the log that was lost in a restore. {restore}.',
  'loss-unacknowledged': 'Events are missing from the ledger, and no administrator has acknowledged the loss: {range}.',

  // Messages for a successful verification, including notes on what it proves.
  verified: 'Verified: {events} events. This is the complete ledger {origin}, which had {size} events at the time of the export.',
  'verified-filtered': 'Verified: {events} events from the ledger {origin}, which had {size} events at the time of the export.',
  root: 'Root hash: {root}',
  filter: 'Filter: {filter}',
  unsealed: 'Warning: the export is not sealed. Its events were still verified against the signed root hash.',
  'unsealed-filtered': 'Warning: the export is not sealed. Its filter may have been changed, and events may have been removed.',
  filtered:
    'The export is filtered. Each event is proven to be in the ledger, but there is no proof that all matching events are included.',
  'whole-room': "The room's revisions run from 0 to {last} without gaps. There is no proof that the room has no later revisions.",
  sealed: 'The export is sealed: the ledger has signed a statement that it found no other events matching this filter.',
  erased: '{count} events were erased on {date}.',
  'erased-before': '{count} events were erased before {date}.',
  'expired-events': 'In all, {count} events were emptied, which is how the retention policy removes them.',
  continues: 'The export is consistent with the older checkpoint, which covers {older} events.',
  restored: '{restore}.',
  'restored-without': '{restore}. The ledger is no longer consistent with its signed checkpoint of {size} events.',
  'lost-permanently': 'Warning: {range} are permanently missing. The loss is documented in restore {number}.',
  'more-lost-permanently': 'Warning: {count} more ranges of events are permanently missing. The loss is documented in restore {number}.',
  'room-with-gaps': 'Warning: some revisions of this room are missing from the export, because the store removed them.',
  'loss-elsewhere':
    'Warning: the ledger has lost events in other streams and has stopped signing. This export ends at the last signed checkpoint.',

  // The key of a verified export.
  fingerprint: 'Key fingerprint (SHA-256): {fingerprint}',
  'compare-fingerprint':
    'Compare the fingerprint with one that you obtained separately. A key that came with the export proves nothing by itself.',

  // The report: what an older checkpoint vouches for.
  'title-comparison': 'Changes since your last audit',
  'changes-to-review': '{sentence} There are changes to review.',
  'no-comparison':
    'Without an older checkpoint, this report shows only what the ledger signs today. It cannot show whether the past was changed.',
  'own-checkpoint': 'You provided that checkpoint.',
  'enclosed-checkpoint':
    'Warning: the older checkpoint came with this file. It proves nothing until it is compared with your own. Verify again with the ZIP file or the checkpoint.txt that you kept.',
  'same-checkpoint':
    'This checkpoint is as new as the export itself. Unless you kept it from an earlier audit, it says nothing about the past.',
  'one-event-was': '1 event was',
  'events-were': '{count} events were',
  'unchanged-events': '{eventsWere} left unchanged.',
  'rewritten-events': '{eventsWere} rewritten since your checkpoint, so it does not vouch for that content.',
  'emptied-events':
    '{eventsWere} emptied since your checkpoint. The newest was recorded at {time}. Compare that with the retention period.',
  'added-events': '{eventsWere} added after the checkpoint.',
  'earliest-fact': '{sentence} The earliest added fact is dated {time}. Compare that with the time of your last audit.',
  'backdated-facts': 'Added facts that are backdated: {count}. They are dated before {time}, which the record had already reached.',
  'in-rooms': '{sentence} Rooms: {rooms}',
  'in-many-rooms': '{sentence} Rooms: {rooms}, and {count} more. Add --all-owner-changes to list them all.',
  'compare-reports':
    'An erasure, a late callback, or an import can change the past, and so can a forgery. To tell them apart, verify against an earlier export of these events (--earlier). Otherwise, compare the rows below with your earlier report, look for rows that are gone, and ask for the erasure request or the import.',
  'comparison-filtered':
    'These counts cover only the events in this file. Only the whole record can show that an event was moved out of this selection.',
  'mark-rewritten': 'Rewritten since your checkpoint',
  'mark-added': 'Added since your checkpoint',
  remark: '{remark}.',
  'more-marked-rows': '… and {count} more, including {marked} marked as changed. Add --all-owner-changes to list them all.',

  // The comparison with an earlier export.
  'line-in-room': 'Room {roomId}, line {line}',
  'line-in-stream': 'Stream {stream}, line {line}',
  absent: 'absent',
  'field-changed': '{where}: {field} was {before} and is now {after}.',
  'not-an-erasure': '{change} Neither an erasure nor retention can make this change.',
  'unknown-field-changed': '{change} This verifier does not know that field. A newer verifier may explain the change.',
  'placeholder-shared': '{change} A placeholder stands for one account, but {placeholder} also replaced another. {other}',
  'placeholder-reused': '{change} A placeholder stands for one account, and the earlier export already has {placeholder}.',
  'id-misplaced': '{change} The new ID repeats another or reorders simultaneous events, which an erasure never does.',
  'forgery-advice': 'Not verified, although the ledger signed both files: its past was changed between them. Keep both files as evidence.',
  'newer-verifier-advice':
    "Not verified, although the ledger signed both files. Verify them again with the verifier of the ledger's current release, from a source that you trust. If that fails too, the past was changed. Keep both files as evidence.",
  'in-earlier-export': 'The earlier export does not verify, so nothing was compared. {problem}',
  'earlier-of-another': 'The earlier export belongs to another ledger: {earlierOrigin}. The new one belongs to {origin}.',
  'unrelated-keys':
    'The two files are signed by different keys. Either one belongs to another ledger, or the statement of a key rotation is missing (--rotations).',
  'files-swapped':
    'The files seem to be swapped: the earlier export is newer, with a log of {older} events against {size}. If their order is right, the ledger has lost events.',
  'other-filters': 'The two files have different filters, and only the events in both can be compared. Earlier: {earlier}. New: {current}.',
  'whole-record': 'the whole record',
  'earlier-not-an-export':
    'The earlier file is not an NDJSON export or an evidence ZIP file. If it is a checkpoint, pass it as --checkpoint.',
  'checkpoint-and-earlier': 'The earlier export has another checkpoint than --checkpoint. Pass one of the two at a time.',
  'own-export': 'That checkpoint is from your earlier export. Each event that both files contain was compared.',
  'one-event': '1 event',
  'many-events': '{count} events',
  'shortened-list': '{list}, and {count} more (add --all-owner-changes to list them all)',
  erasure: 'Erasure: {placeholder} replaced {people}, which changed {events}.',
  'erasure-places': '{sentence} It also removed text or callback details where no field names that account: {places}',
  removal:
    'Erasure {erasureId} removed a name, text, or callback details from {events}, and left no placeholder. People named there: {people}.',
  'removal-places': '{sentence} Rooms or streams: {places}',
  'ask-for-requests': 'Ask the operators for the request of each person above.',
  'names-erased-people': 'This report names erased people, as your earlier export does. Protect both as personal data.',
  'left-out-events':
    "{eventsWere} not compared: the new file's filter leaves out that part of the earlier export. Ask for the whole record.",
  'title-backdated': 'Backdated facts: {count}',
  'column-event': 'Event',
  'column-accounts': 'Accounts',
  'ask-for-imports': 'Ask the operators for the imported file, or for the cause of the delay.',

  // The report: what the export covers.
  'title-scope': 'What this file covers',
  'all-rooms': 'Rooms: all',
  'one-room': 'Room: {roomId}',
  'one-broadcast': 'Only broadcast {life} of this room',
  'owner-without-broadcasts': 'This account matches no broadcast. Check its spelling, which must be exact.',
  'some-types':
    'Only events of these types: {types}. The file leaves out whatever else happened, such as a new title, an ending, or a seat.',
  'title-broadcast': 'Totals and time on air',
  'broadcast-seconds': 'The room was open for at least {seconds} s.',
  'broadcast-totals':
    'Coins: {coins}. Gifts: {gifts}. Viewers: {viewers}. Likes: {likes}. They count for {owner}, who owned the room longest.',
  'broadcast-without-totals': 'The vendor has reported no totals.',
  'broadcast-on-air': '{account} was on air for at least {seconds} s.',
  'broadcast-without-seats': 'No seats were recorded, so the time on air is unknown.',
  'broadcast-incomplete': 'These figures may be too low, because the broadcast is still live or a report is missing.',
  'stated-broadcast': "This section is the ledger's signed statement. The file has the events that it rests on.",
  'one-owner': 'Only the broadcasts that this account owned: {owner}',
  'one-account': 'Only events about the account: {account}',
  period: 'Period: from {from} until {to} ({zone})',
  'first-record': 'the first record',
  'export-time': 'the time of the export',
  created: 'Exported: {time}',
  'time-before': 'before {by}',
  'time-between': 'between {after} and {by}',
  'some-time': 'some time {when}',
  'title-key': 'Who signed this file',
  'title-details': 'Technical details',
  'coverage-since': 'Coverage is recorded since {time}.',
  'stated-changes':
    "Changes that no callback reported come from the ledger's signed statement. To check one, ask for all events of its room.",

  // The report: what may be missing.
  'title-caveats': 'What may be missing',
  'no-caveats': 'Nothing that the ledger knows of.',
  'unrelated-gaps':
    'Gaps before the room was created or after it ended: {count}. They could hide only another use of its ID. See the technical details.',
  'unrelated-restores': 'Restores from a backup that concern other times: {count}. See the technical details.',
  'selection-basis':
    "Each event is in the log that the ledger signed. That none was left out of this selection rests on the ledger's own word.",
  'caveats-basis':
    "The ledger learns of changes from the vendor's messages, called callbacks. It cannot tell whether the vendor sent them all, or whether the network lost any.",
  expired: 'Records from before {time} may have expired under the retention policy. Expired owner changes are not listed.',
  'resolved-gap':
    'Resolved coverage gap from {from} until {to}: {cause}. On {time}, {person} stated that the record is complete. Reason: {reason}',
  gap: 'Coverage gap from {from} until {to}: {cause}. Changes in that time may be missing.',
  'cause-not-running': 'the ledger was not running',
  'cause-not-arriving': 'callbacks did not reach the ledger',
  'cause-declared': 'an administrator reported an outage',
  'cause-rejecting': 'the ledger rejected callbacks',
  'cause-restored': 'a restore from a backup lost this period',
  'cause-instance-silent': "one of the ledger's instances stopped reporting",
  'brief-restarts': 'Orderly restarts of under a minute, in which a callback could have been missed: {count}.',
  'before-coverage': 'The ledger has tracked its own downtime since {time}. Whether it missed anything before then is unknown.',
  'no-statement': 'This file has no signed statement on downtime or retention, so it is unknown whether the period is complete.',
  'period-not-over': 'The period had not ended when this file was exported.',
  'unreported-changes':
    'Owner changes that no callback reported: {count}. Their exact times are unknown, and there may have been other owners in between.',
  'some-owner-changes': 'An owner change is not listed if only events outside this file reveal it.',
  'too-many-owners':
    'The owner changes are not listed, because more than {limit} events name an owner. Export one room or a shorter period to read them.',
  'owner-unknown': 'Broadcast {life}: owner unknown {when}.',
  'end-unknown': 'Broadcast {life} ended at an unknown time {when}.',
  'ledger-note': 'Note from the ledger: {note}',

  // The report: owners and owner changes.
  'title-owners': 'Who owned the room',
  'title-marked-owners': 'Ownerships to review',
  'owner-of-room': 'Room {roomId}: {sentence}',
  'owner-period': '{owner}, from {start} until {end}.',
  'owner-since': '{owner}, from {start}. This file shows no later change.',
  'owner-possible': 'Only possible, because the vendor accepted a transfer but probably did not apply it: {sentence}',
  'owner-in-gap': '{sentence} Callbacks may have been missed in this time, so there may have been other owners.',
  'no-owner': 'The ledger knows of no owner in the requested period.',
  'stated-owners': "This section is the ledger's signed statement. To check it, ask for all events of the room, without a period.",
  'title-changes': 'Owner changes: {count}',
  'more-owner-changes': '… and {count} more. Add --all-owner-changes to list them all.',
  'column-time': 'Time',
  'column-room': 'Room',
  'column-from': 'Previous owner',
  'column-to': 'New owner',
  'column-by': 'Changed by',
  'title-takedowns': 'Takedowns: {count}',
  'stated-takedown': "The broadcast began before this period, so its owner and this verdict are the ledger's signed statement.",
  'title-takedown-counts': 'Who ended them',
  'takedown-counts':
    "Someone ended these broadcasts in the host's place. By a command: {commands}. By another account: {others}. By the owner after a takeover: {takeovers}. A backend also ends shows for their hosts, and a takeover can be an agreed handover.",
  'ended-by-command': 'Ended by a command.',
  'ended-by-other': 'Ended by another account.',
  'ended-after-takeover': 'Ended by its owner after a takeover.',
  'outside-action': 'Neither the previous owner nor a command made this change.',
  'column-owner': 'Last owner',
  'column-ended-by': 'Ended by',
  'unreported-end': 'No callback reported this end.',
  'column-remarks': 'Remarks',
  unknown: 'Unknown',
  'last-known': '{owner} (last known)',
  'requested-by': 'Credential {requester}',
  'probably-requested-by': 'Probably credential {requester}',
  'on-behalf-of': '{id} for {onBehalfOf}',
  reason: 'Reason: "{reason}"',
  'reason-erased': 'The reason was erased.',
  unreported: 'No callback reported this change.',
  'possible-change': 'This change may not have happened: the vendor accepted a transfer, but probably did not apply it.',
  imported: 'Imported from a file.',

  // Summary lines for a failed verification, and reasons why verification could not run.
  'one-wrong': 'NOT VERIFIED: 1 problem was found.',
  'lacks-proof':
    'NOT VERIFIED YET: this file is intact, but the comparison needs a proof that this download lacks. That is no sign of a forgery.',
  'not-verified': 'NOT VERIFIED: {count} problems were found.',
  more: '… and {count} more.',
  'invalid-key': 'The key cannot be used: {why}.',
  'invalid-rotations': 'The rotation statements are invalid. Use the response of GET /v1/audit/public-keys.',
  'no-key': "The ledger's public key is missing. Provide the key (--key on the command line), or use the whole evidence ZIP file.",
  'invalid-checkpoint':
    'The older checkpoint cannot be read. Provide the original file, or a UTF-8 copy with the signature on one line and no other text. On the command line, pass an earlier export as --earlier.',
  'no-export': 'None of these files is an export. Use an evidence ZIP file, or a file that ends in .ndjson.',
  'several-exports':
    'These files contain several exports. Select only the new one here, and the earlier one in the second field, "The ZIP file or checkpoint.txt that you kept from your last audit" (--earlier on the command line). If one ZIP file contains both, extract it first.',
  'damaged-archive': '{file} is damaged or incomplete. Get the file again.',
  'unsupported-archive':
    '{file} has a password, or is packed in a way that cannot be opened here. Extract it, and verify the extracted files.',
  'other-archive': '{file} is packed with {format}, and only ZIP files can be opened here. Extract it, and verify the extracted files.',
  'cannot-run': 'The verifier cannot run here. Use a current browser, or Node 20 or later. ({why})',
  unreadable: '{file} cannot be read. Choose it again.',
  'line-too-long': 'A line is larger than the limit of {limit} MiB, so the file is not an export as the ledger wrote it.',
  'not-an-export': '{file} is not an NDJSON export. Other formats, such as CSV, cannot be verified. Export the events again as NDJSON.',
} as const

export type VerifierMessageCode = keyof typeof englishMessages
export type VerifierMessageCatalog = Readonly<Record<VerifierMessageCode, string>>

/** A message from the verifier, before it is formatted in a particular language. */
export interface VerifierMessage {
  readonly code: VerifierMessageCode
  readonly values?: Readonly<Record<string, string | number | VerifierMessage>> | undefined
}

/** @param catalog The messages of the target language. Defaults to English. */
export const formatVerifierMessage = ({ code, values = {} }: VerifierMessage, catalog: VerifierMessageCatalog = englishMessages): string =>
  catalog[code].replaceAll(/\{(\w+)\}/g, (_, name: string) => {
    const value = values[name]
    return typeof value === 'object' ? formatVerifierMessage(value, catalog) : String(value)
  })
