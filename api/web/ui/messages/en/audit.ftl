# Audit log: event descriptions and the audit page.

# User events.
audit-user-create = { $user } got an account
audit-user-delete = The account of { $user } was deleted
audit-user-erase = The data of { $user } is being erased
audit-user-erased = The data of { $user } has been erased
audit-user-readmit = { $user } may return after the data was erased
audit-user-update = The profile of { $user } was changed
audit-user-suspend = { $user } was suspended
audit-user-restore = { $user } is no longer suspended
audit-user-set-end-time = The account of { $user } has another end date
audit-user-grant-role = { $user } was given a role: { $role }
audit-user-revoke-role = { $user } no longer has a role: { $role }
audit-user-set-password = { $user } has a new password
audit-user-add-app = { $user } has a new authenticator app
audit-user-add-passkey = { $user } has a new passkey
audit-user-add-recovery-codes = { $user } has new recovery codes
audit-user-remove-app = { $user } has no authenticator app any more
audit-user-remove-passkey = { $user } removed a passkey
audit-user-remove-factors = All second factors of { $user } were removed
audit-user-add-trusted-device = { $user } added a trusted device
audit-user-remove-trusted-device = A trusted device of { $user } was removed
audit-user-use-recovery-code = { $user } used a recovery code
audit-user-passkey-counter = { $user } used a passkey that may be a copy
audit-user-passkey-backup = A passkey of { $user } changed whether it can be copied to other devices
audit-user-remove-password = { $user } has no password any more
audit-user-link-identity-certificate = { $user } has a new certificate
audit-user-link-identity-ssh-key = { $user } has a new SSH key
audit-user-link-identity-oidc = { $user } linked an account elsewhere
audit-user-unlink-identity-certificate = { $user } has one certificate less
audit-user-unlink-identity-ssh-key = { $user } has one SSH key less
audit-user-unlink-identity-oidc = { $user } unlinked an account elsewhere
audit-user-move-certificates = The certificates of { $user } have another issuer
audit-user-end-access = { $user } was signed out everywhere
audit-link-create = A link to choose a password was made for { $user }
audit-link-redeem = { $user } used a link to choose a password
audit-held-end-date-hold = An end date of { $user } waits for a decision
audit-held-end-date-drop-role = A held end date of the role { $text } was dropped
audit-held-end-date-drop = An end date of { $user } that had waited no longer counts
audit-ending-stage-account = The account of { $user } is coming to its end
audit-ending-stage-client = { $client } is coming to its end
audit-ending-approve = Accounts and applications that had ended may be suspended or removed

# Registration and invitation events.
audit-registration-apply = Somebody asked for an account
audit-registration-confirm = An applicant confirmed their e-mail address
audit-registration-approve = { $user } asked for an account and was accepted
audit-registration-reject = A request for an account was refused
audit-registration-offer = An applicant was asked whether the account of { $user } is theirs
audit-registration-send-again = A mail about a request for an account was sent again
audit-invitation-create = Somebody was invited
audit-invitation-send-again = An invitation was sent again
audit-invitation-revoke = An invitation was withdrawn
audit-invitation-accept = { $user } accepted an invitation
audit-invitation-claim = { $user } asked to use an invitation to another address
audit-invitation-allow = { $user } may use an invitation to another address
audit-invitation-reject = { $user } may not use an invitation to another address
audit-group-request-create = { $user } asked to join { $group }
audit-group-request-approve = { $user } asked to join { $group } and was accepted
audit-group-request-reject = { $user } asked to join { $group } and was refused
audit-group-request-revoke = { $user } no longer asks to join { $group }
audit-deletion-create = { $user } requested the deletion of their account
audit-deletion-cancel = { $user } cancelled their deletion request
audit-deletion-approve = The deletion request of { $user } was approved
audit-deletion-reject = The deletion request of { $user } was rejected

# Group events.
audit-group-add-member = { $user } joined { $group }
audit-group-remove-member = { $user } left { $group }
audit-group-create = The group { $group } was made
audit-group-delete = The group { $text } was deleted
audit-group-update = The group { $group } was changed
audit-group-move = A group has another place: { $group }
audit-group-add-manager = { $user } manages { $group }
audit-group-remove-manager = { $user } no longer manages { $group }
audit-group-grant-role = Everybody in { $group } was given a role: { $role }
audit-group-revoke-role = { $group } no longer gives its members a role: { $role }

# Client events.
audit-client-create = The application { $client } was added
audit-client-register = The application { $client } was registered
audit-client-update = The application { $client } was changed
audit-client-enable = The application { $client } is no longer suspended
audit-client-disable = The application { $client } was suspended
audit-client-rotate-secret = The application { $client } has a new secret
audit-client-revoke-old-secret = The old secret of the application { $client } was revoked
audit-claim-save = The custom claim { $text } was saved
audit-claim-delete = The custom claim { $text } was deleted
audit-workload-issuer-save = The workload issuer { $text } was saved
audit-workload-issuer-delete = The workload issuer { $text } was deleted
audit-client-set-token = The application { $client } has a new registration token
audit-client-end-tokens = The application { $client } lost the access that it had
audit-client-delete = The application { $client } was deleted
audit-client-expire = Applications were removed that nobody had used
audit-client-add-owner = { $user } looks after the application { $client }
audit-client-remove-owner = { $user } no longer looks after the application { $client }

# Sign-in and access events.
audit-session-start = { $user } signed in
audit-session-sign-out = { $user } signed out
audit-session-end = { $user } was signed out at one place
audit-sign-in-delayed = Too many attempts to sign in as { $user }: the next ones have to wait
audit-sign-in-incomplete = { $user } began to sign in and has something else to do first
audit-rejected = Attempts to sign in were refused
audit-consent-give = { $user } gave { $client } access
audit-consent-remove = { $client } no longer has access for { $user }
audit-device-code-approve = { $user } gave { $client } access on a device
audit-device-code-deny = { $user } gave { $client } no access on a device
audit-device-code-delayed = { $user } typed too many wrong device codes: the next ones have to wait
audit-code-reuse = { $client } lost an access, because its code was used twice
audit-device-code-reuse = { $client } lost an access, because its device code was used twice
audit-refresh-reuse = { $client } lost an access, because an old token was used again
audit-refresh-revoke = An access of { $client } was ended
audit-token-revoke = An access token was ended

# Scope and policy events.
audit-scope-create = The scope { $text } was added
audit-scope-update = The scope { $text } was changed
audit-scope-delete = The scope { $text } was deleted
audit-scope-policy-create = An access rule was added
audit-scope-policy-update = An access rule was changed
audit-scope-policy-delete = An access rule was deleted
audit-exchange-policy-create = A rule for exchanging tokens was added
audit-exchange-policy-update = A rule for exchanging tokens was changed
audit-exchange-policy-delete = A rule for exchanging tokens was deleted

# Acceptable use policy (AUP) events.
audit-aup-create = There are rules of use
audit-aup-update = The rules of use were changed
audit-aup-touch = Everybody has to sign the rules of use again
audit-aup-delete = There are no rules of use any more
audit-aup-sign = { $user } signed the rules of use
audit-aup-sign-for = A signature of { $user } under the rules of use was noted
audit-aup-ask-again = { $user } has to sign the rules of use again

# Realm events.
audit-realm-create = The organisation was set up
audit-realm-restore = The organisation was restored from a backup
audit-realm-update = The settings were changed
audit-email-template-set = The text of a mail was changed: { $text }
audit-email-template-reset = A mail has its usual text again: { $text }
audit-realm-end-tokens = Everybody's access was ended at once
audit-key-publish = A new signing key was published
audit-key-activate = Another signing key is in use
audit-key-import = A signing key was imported
audit-key-allow-eddsa = Applications may use EdDSA signatures
audit-key-retire = An old signing key is no longer in use
audit-key-revoke = A signing key was withdrawn
audit-vo-create = The VO { $text } was made
audit-vo-update = The VO { $text } was changed
audit-vo-delete = The VO { $text } was deleted
audit-vo-request-certificate = A certificate was requested for the VO { $text }
audit-vo-import-signer = The VO { $text } has a new certificate
audit-vo-switch-signer = The VO { $text } signs with another certificate
audit-audit-retain = This history is kept for another time
audit-audit-erase = The text of an entry of this history was erased
audit-message-retry = A message is sent once more
audit-message-drop = A message is not sent any more
audit-restore-repeat = A change was made again that a restored backup had undone
audit-restore-signing-keys = The newest signing keys are in use again after a restore
audit-restore-vo-signer = The VO { $text } has its newest certificate again after a restore

# Role names, as used in the event descriptions.
audit-role-administrator = administrator
audit-role-reader = reader
audit-role-auditor = auditor
audit-role-user-administrator = people's administrator
audit-role-clients = applications' administrator
audit-role-manager = manager of { $group }

# Fallbacks for an event that has no description, and for an erased entry.
audit-event = { $event }: { $object }
audit-erased = The text of this entry was erased

# The actor of an event.
audit-by = { $name }
audit-by-unknown = Not known any more
audit-by-you = You
audit-by-operator = { $name } (operator)
audit-by-anonymous = Somebody who was not signed in
audit-by-itself = Automatic

# The audit log page.
audit-title = History
audit-filter = Show
audit-all = Everything
audit-users = People
audit-groups = Groups
audit-applications = Applications
audit-sessions = Sign-ins
audit-settings = Settings
audit-narrow = Narrow it down
audit-user = Whom is it about?
audit-user-hint = A user name or e-mail address.
audit-no-users = Nobody has this name or address. Somebody who is gone is found by their id.
audit-actor = Who did it?
audit-actor-hint = A person, or the id of an application.
audit-since = First day
audit-day-hint = For example 2027-01-31. Days are counted in UTC.
audit-until = Last day
audit-invalid-date = Please write a day like 2027-01-31.
audit-search = Show these
audit-reset = Show everything
audit-what = What happened
audit-who = By
audit-when = When
audit-from = From
audit-nothing = Nothing like this happened.
audit-not-yet = Nothing found so far. “Next” searches further back.
audit-source-create = The identity manager { $text } was connected
audit-source-update = The settings of { $text } were changed
audit-source-delete = The identity manager { $text } was deleted
audit-source-add-key = A SCIM key was made for { $text }
audit-source-remove-key = A SCIM key of { $text } was removed
audit-source-agree = { $text } was allowed to suspend many people at once
audit-source-sync = The directory { $text } was read
audit-source-groups-missing = { $text } named no groups of { $user }
audit-source-user-missing = { $text } no longer lists { $user }
audit-source-user-found = { $text } lists { $user } again
audit-source-bind-group = { $group } was bound to a directory group of { $text }
audit-user-import = Access of { $user } was taken over from the former server
audit-user-set-manager = { $user } was moved to the identity manager { $text }
audit-source-ambiguous = { $text } sent an identifier of { $user } beside one of somebody else, and nobody was signed in
audit-user-grant-app-role = { $user } was given the role { $text }
audit-user-revoke-app-role = The role { $text } was taken from { $user }
audit-group-grant-app-role = The members of { $group } were given the role { $text }
audit-group-revoke-app-role = The role { $text } was taken from the members of { $group }
audit-app-role-define = The role { $text } was made or changed
audit-app-role-delete = The role { $text } was deleted
audit-app-role-propose = The role { $text } was proposed for { $user }
audit-app-role-reject = The role { $text } for { $user } was turned down
audit-policy-set-save = The policies of { $client } were changed
audit-subscription-set = The receiver { $text } was made or changed
audit-subscription-delete = The receiver { $text } was deleted
audit-subscription-disable = The receiver { $text } was switched off
audit-subscription-enable = The receiver { $text } was switched on
audit-subscription-test = A test event was requested for { $text }
audit-review-create = Review { $text } began
audit-review-answer = An access was reviewed in review { $text }
audit-review-extend = Review { $text } was extended
audit-review-cancel = Review { $text } was cancelled
audit-review-hold = Review { $text } is waiting for approval
audit-review-approve = The revocations of review { $text } were approved
audit-review-close = Review { $text } ended
audit-organisation-set = The organisation of { $group } was made or changed
audit-organisation-delete = { $group } is no organisation any more
audit-user-expire = The account of { $user } expired
audit-user-expire-login = { $user } must sign in at their provider again
audit-group-expire-member = The membership of { $user } in { $group } expired
audit-group-start-member = The membership of { $user } in { $group } started
audit-user-expire-role = A role of { $user } expired: { $role }
audit-user-expire-app-role = The role { $text } of { $user } expired
audit-user-start-app-role = The role { $text } of { $user } started
audit-group-expire-role = A role of { $group } expired: { $role }
audit-group-expire-app-role = The role { $text } of { $group } expired
audit-group-start-app-role = The role { $text } of { $group } started
