# What happened in the organisation, and who did it.

# People.
history-user-create = { $person } got an account
history-user-delete = The account of { $person } was deleted
history-user-erase = The data of { $person } is being erased
history-user-erased = The data of { $person } has been erased
history-user-readmit = { $person } may return after the data was erased
history-user-update = The profile of { $person } was changed
history-user-suspend = { $person } was suspended
history-user-restore = { $person } is no longer suspended
history-user-set-end-time = The account of { $person } has another end date
history-user-grant-role = { $person } was given a role: { $role }
history-user-withdraw-role = { $person } no longer has a role: { $role }
history-user-set-password = { $person } has a new password
history-user-add-app = { $person } has a new authenticator app
history-user-add-passkey = { $person } has a new passkey
history-user-add-recovery-codes = { $person } has new recovery codes
history-user-remove-app = { $person } has no authenticator app any more
history-user-remove-passkey = { $person } removed a passkey
history-user-remove-factors = All second factors of { $person } were removed
history-user-use-recovery-code = { $person } used a recovery code
history-user-passkey-counter = { $person } used a passkey that may be a copy
history-user-passkey-backup = A passkey of { $person } changed whether it can be copied to other devices
history-user-remove-password = { $person } has no password any more
history-user-link-identity-certificate = { $person } has a new certificate
history-user-link-identity-ssh-key = { $person } has a new SSH key
history-user-link-identity-oidc = { $person } linked an account elsewhere
history-user-unlink-identity-certificate = { $person } has one certificate less
history-user-unlink-identity-ssh-key = { $person } has one SSH key less
history-user-unlink-identity-oidc = { $person } unlinked an account elsewhere
history-user-move-certificates = The certificates of { $person } have another issuer
history-user-end-access = { $person } was signed out everywhere
history-link-create = A link to choose a password was made for { $person }
history-link-redeem = { $person } used a link to choose a password
history-held-end-date-hold = An end date of { $person } waits for a decision
history-held-end-date-drop-role = A held end date of the role { $text } was dropped
history-held-end-date-drop = An end date of { $person } that had waited no longer counts
history-ending-stage-account = The account of { $person } is coming to its end
history-ending-stage-client = { $client } is coming to its end
history-ending-approve = Accounts and applications that had ended may be suspended or removed

# Joining.
history-registration-apply = Somebody asked for an account
history-registration-confirm = An applicant confirmed their e-mail address
history-registration-approve = { $person } asked for an account and was accepted
history-registration-refuse = A request for an account was refused
history-registration-offer = An applicant was asked whether the account of { $person } is theirs
history-registration-send-again = A mail about a request for an account was sent again
history-invitation-create = Somebody was invited
history-invitation-send-again = An invitation was sent again
history-invitation-withdraw = An invitation was withdrawn
history-invitation-accept = { $person } accepted an invitation
history-invitation-claim = { $person } asked to use an invitation to another address
history-invitation-allow = { $person } may use an invitation to another address
history-invitation-turn-down = { $person } may not use an invitation to another address
history-group-request-create = { $person } asked to join { $group }
history-group-request-approve = { $person } asked to join { $group } and was accepted
history-group-request-refuse = { $person } asked to join { $group } and was refused
history-group-request-withdraw = { $person } no longer asks to join { $group }

# Groups.
history-group-add-member = { $person } joined { $group }
history-group-remove-member = { $person } left { $group }
history-group-create = The group { $group } was made
history-group-delete = The group { $text } was deleted
history-group-update = The group { $group } was changed
history-group-move = A group has another place: { $group }
history-group-add-manager = { $person } manages { $group }
history-group-remove-manager = { $person } no longer manages { $group }
history-group-grant-role = Everybody in { $group } was given a role: { $role }
history-group-withdraw-role = { $group } no longer gives its members a role: { $role }

# Applications.
history-client-create = The application { $client } was added
history-client-register = The application { $client } was registered
history-client-update = The application { $client } was changed
history-client-enable = The application { $client } is no longer suspended
history-client-disable = The application { $client } was suspended
history-client-rotate-secret = The application { $client } has a new secret
history-client-set-token = The application { $client } has a new registration token
history-client-end-tokens = The application { $client } lost the access that it had
history-client-delete = The application { $client } was deleted
history-client-expire = Applications were removed that nobody had used
history-client-add-owner = { $person } looks after the application { $client }
history-client-remove-owner = { $person } no longer looks after the application { $client }

# Signing in, and access.
history-session-start = { $person } signed in
history-session-sign-out = { $person } signed out
history-session-end = { $person } was signed out at one place
history-sign-in-delayed = Too many attempts to sign in as { $person }: the next ones have to wait
history-sign-in-incomplete = { $person } began to sign in and has something else to do first
history-refused = Attempts to sign in were refused
history-consent-give = { $person } gave { $client } access
history-consent-remove = { $client } no longer has access for { $person }
history-device-code-approve = { $person } gave { $client } access on a device
history-device-code-deny = { $person } gave { $client } no access on a device
history-device-code-delayed = { $person } typed too many wrong device codes: the next ones have to wait
history-code-reuse = { $client } lost an access, because its code was used twice
history-device-code-reuse = { $client } lost an access, because its device code was used twice
history-refresh-reuse = { $client } lost an access, because an old token was used again
history-refresh-revoke = An access of { $client } was ended
history-token-revoke = An access token was ended

# Access rules.
history-scope-create = The scope { $text } was added
history-scope-update = The scope { $text } was changed
history-scope-delete = The scope { $text } was deleted
history-scope-policy-create = An access rule was added
history-scope-policy-update = An access rule was changed
history-scope-policy-delete = An access rule was deleted
history-exchange-policy-create = A rule for exchanging tokens was added
history-exchange-policy-delete = A rule for exchanging tokens was deleted

# Rules of use.
history-rules-create = There are rules of use
history-rules-update = The rules of use were changed
history-rules-touch = Everybody has to sign the rules of use again
history-rules-delete = There are no rules of use any more
history-rules-sign = { $person } signed the rules of use
history-rules-sign-for = A signature of { $person } under the rules of use was noted
history-rules-ask-again = { $person } has to sign the rules of use again

# The organisation.
history-realm-create = The organisation was set up
history-realm-restore = The organisation was restored from a backup
history-realm-update = The settings were changed
history-letter-set = The text of a mail was changed: { $text }
history-letter-reset = A mail has its usual text again: { $text }
history-realm-end-tokens = Everybody's access was ended at once
history-key-publish = A new signing key was published
history-key-activate = Another signing key is in use
history-key-import = A signing key was imported
history-key-allow-eddsa = Applications may use EdDSA signatures
history-key-retire = An old signing key is no longer in use
history-key-withdraw = A signing key was withdrawn
history-vo-create = The VO { $text } was made
history-vo-update = The VO { $text } was changed
history-vo-delete = The VO { $text } was deleted
history-vo-request-certificate = A certificate was requested for the VO { $text }
history-vo-import-signer = The VO { $text } has a new certificate
history-vo-switch-signer = The VO { $text } signs with another certificate
history-audit-retain = This history is kept for another time
history-audit-erase = The text of an entry of this history was erased
history-message-retry = A message is sent once more
history-message-drop = A message is not sent any more
history-restore-repeat = A change was made again that a restored backup had undone
history-restore-signing-keys = The newest signing keys are in use again after a restore
history-restore-vo-signer = The VO { $text } has its newest certificate again after a restore

# Roles, as these sentences name them.
history-role-administrator = administrator
history-role-reader = reader
history-role-auditor = auditor
history-role-people = people's administrator
history-role-clients = applications' administrator
history-role-manager = manager of { $group }

# An event without a sentence of its own, and one whose text was erased.
history-event = { $event }: { $object }
history-erased = The text of this entry was erased

# Who did it.
history-by = { $name }
history-by-unknown = Not known any more
history-by-you = You
history-by-operator = { $name } (operator)
history-by-nobody = Somebody who was not signed in
history-by-itself = Automatic

# The page.
history-title = History
history-filter = Show
history-all = Everything
history-people = People
history-groups = Groups
history-applications = Applications
history-sessions = Sign-ins
history-settings = Settings
history-narrow = Narrow it down
history-person = Whom is it about?
history-person-hint = A user name or e-mail address.
history-nobody = Nobody has this name or address. Somebody who is gone is found by their id.
history-actor = Who did it?
history-actor-hint = A person, or the id of an application.
history-since = First day
history-day-hint = For example 2027-01-31. Days are counted in UTC.
history-until = Last day
history-no-day = Please write a day like 2027-01-31.
history-search = Show these
history-reset = Show everything
history-what = What happened
history-who = By
history-when = When
history-from = From
history-nothing = Nothing like this happened.
history-not-yet = Nothing found so far. “Next” searches further back.
history-idm-create = The identity manager { $text } was connected
history-idm-update = The settings of { $text } were changed
history-idm-delete = The identity manager { $text } was deleted
history-idm-add-key = A SCIM key was made for { $text }
history-idm-remove-key = A SCIM key of { $text } was removed
history-idm-agree = { $text } was allowed to suspend many people at once
history-idm-sync = The directory { $text } was read
history-idm-groups-missing = { $text } named no groups of { $person }
history-idm-user-missing = { $text } no longer lists { $person }
history-idm-user-found = { $text } lists { $person } again
history-user-import = Access of { $person } was taken over from the former server
history-user-set-manager = { $person } was moved to the identity manager { $text }
history-idm-ambiguous = { $text } sent an identifier of { $person } beside one of somebody else, and nobody was signed in
history-user-grant-app-role = { $person } was given the role { $text }
history-user-withdraw-app-role = The role { $text } was taken from { $person }
history-group-grant-app-role = The members of { $group } were given the role { $text }
history-group-withdraw-app-role = The role { $text } was taken from the members of { $group }
history-app-role-define = The role { $text } was made or changed
history-app-role-delete = The role { $text } was deleted
history-app-role-propose = The role { $text } was proposed for { $person }
history-app-role-turn-down = The role { $text } for { $person } was turned down
history-policy-set-save = The policies of { $client } were changed
history-receiver-set = The receiver { $text } was made or changed
history-receiver-delete = The receiver { $text } was deleted
history-receiver-switch-off = The receiver { $text } was switched off
history-receiver-switch-on = The receiver { $text } was switched on
history-review-create = Review { $text } began
history-review-answer = An access was reviewed in review { $text }
history-review-extend = Review { $text } was extended
history-review-cancel = Review { $text } was cancelled
history-review-hold = Review { $text } is waiting for approval
history-review-approve = The revocations of review { $text } were approved
history-review-close = Review { $text } ended
history-organisation-set = The organisation of { $group } was made or changed
history-organisation-delete = { $group } is no organisation any more
history-user-expire = The account of { $person } expired
history-group-expire-member = The membership of { $person } in { $group } expired
history-group-start-member = The membership of { $person } in { $group } started
history-user-expire-role = A role of { $person } expired: { $role }
history-user-expire-app-role = The role { $text } of { $person } expired
history-user-start-app-role = The role { $text } of { $person } started
history-group-expire-role = A role of { $group } expired: { $role }
history-group-expire-app-role = The role { $text } of { $group } expired
history-group-start-app-role = The role { $text } of { $group } started
