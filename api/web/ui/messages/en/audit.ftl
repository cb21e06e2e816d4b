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
audit-link-create = A link to choose a password was created for { $user }
audit-link-redeem = { $user } used a link to choose a password
audit-held-end-date-hold = An end date of { $user } waits for a decision
audit-held-end-date-drop-role = A held end date of the role { $text } was dropped
audit-held-end-date-drop = An end date of { $user } that had waited no longer counts
audit-ending-stage-account = The account of { $user } is coming to its end
audit-ending-stage-client = { $client } is coming to its end
audit-ending-approve = Accounts and applications that had ended may be suspended or removed

# Registration and invitation events.
audit-registration-apply = A registration request was submitted
audit-registration-confirm = An applicant confirmed their email address
audit-registration-approve = The registration request of { $user } was approved
audit-registration-reject = A registration request was rejected
audit-registration-offer = An applicant was asked whether the account of { $user } is theirs
audit-registration-send-again = An email about a registration request was sent again
audit-invitation-create = An invitation was sent
audit-invitation-send-again = An invitation was sent again
audit-invitation-revoke = An invitation was revoked
audit-invitation-accept = { $user } accepted an invitation
audit-invitation-link-create = An invitation link was created
audit-invitation-link-request = An invitation was requested through a link
audit-invitation-link-revoke = An invitation link was revoked
audit-invitation-link-use = { $user } joined through an invitation link
audit-invitation-claim = { $user } asked to use an invitation to another address
audit-invitation-allow = { $user } may use an invitation to another address
audit-invitation-reject = { $user } may not use an invitation to another address
audit-group-request-create = { $user } asked to join { $group }
audit-group-request-approve = { $user } asked to join { $group } and was accepted
audit-group-request-reject = { $user } asked to join { $group } and was rejected
audit-group-request-revoke = { $user } no longer asks to join { $group }
audit-deletion-create = { $user } requested the deletion of their account
audit-deletion-cancel = { $user } cancelled their deletion request
audit-deletion-approve = The deletion request of { $user } was approved
audit-deletion-reject = The deletion request of { $user } was rejected

# Group events.
audit-group-add-member = { $user } joined { $group }
audit-group-remove-member = { $user } left { $group }
audit-group-create = The group { $group } was created
audit-group-delete = The group { $text } was deleted
audit-group-update = The group { $group } was changed
audit-group-move = The group { $group } was moved
audit-group-add-manager = { $user } became a manager of { $group }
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
audit-client-expire = Unused applications were removed
audit-client-add-owner = { $user } owns the application { $client }
audit-client-remove-owner = { $user } no longer owns the application { $client }

# Sign-in and access events.
audit-session-start = { $user } signed in
audit-session-sign-out = { $user } signed out
audit-session-end = { $user } was signed out at one place
audit-sign-in-delayed = Too many attempts to sign in as { $user }: the next ones have to wait
audit-sign-in-incomplete = { $user } started to sign in
audit-rejected = Authentication failed
audit-consent-give = { $user } gave { $client } access
audit-consent-remove = { $client } no longer has access for { $user }
audit-device-code-approve = { $user } gave { $client } access on a device
audit-device-code-deny = { $user } gave { $client } no access on a device
audit-device-code-delayed = { $user } typed too many wrong device codes: the next ones have to wait
audit-code-reuse = { $client } lost a grant because its code was used twice
audit-device-code-reuse = { $client } lost a grant because its device code was used twice
audit-refresh-reuse = { $client } lost a grant because an old token was used again
audit-refresh-revoke = A refresh token of { $client } was revoked
audit-token-revoke = An access token was revoked

# Scope and policy events.
audit-scope-create = The scope { $text } was added
audit-scope-update = The scope { $text } was changed
audit-scope-delete = The scope { $text } was deleted
audit-scope-policy-create = A scope policy was added
audit-scope-policy-update = A scope policy was changed
audit-scope-policy-delete = A scope policy was deleted
audit-exchange-policy-create = A token exchange policy was added
audit-exchange-policy-update = A token exchange policy was changed
audit-exchange-policy-delete = A token exchange policy was deleted

# Acceptable use policy (AUP) events.
audit-aup-create = The acceptable use policy was published
audit-aup-update = The acceptable use policy was changed
audit-aup-touch = All users must accept the acceptable use policy again
audit-aup-delete = The acceptable use policy was removed
audit-aup-sign = { $user } accepted the acceptable use policy
audit-aup-sign-for = Acceptance of the acceptable use policy was recorded for { $user }
audit-aup-ask-again = { $user } must accept the acceptable use policy again

# Realm events.
audit-realm-create = The organisation was set up
audit-realm-set-issuer = The issuer URL of the organisation was changed
audit-realm-retire-issuer = A previous issuer URL of the organisation was retired
audit-realm-delete = The organisation was deleted
audit-realm-move = The organisation was moved to this cluster
audit-realm-recover = The deleted organisation was recovered
audit-realm-restore = The organisation was restored from a backup
audit-realm-update = The settings were changed
audit-email-template-set = The email template { $text } was changed
audit-email-template-reset = The email template { $text } was reset
audit-realm-end-tokens = All tokens of the realm were revoked
audit-key-publish = A new signing key was published
audit-key-activate = Another signing key is in use
audit-key-import = A signing key was imported
audit-key-allow-eddsa = Applications may use EdDSA signatures
audit-key-retire = An old signing key is no longer in use
audit-key-revoke = A signing key was revoked
audit-vo-create = The VO “{ $text }” was created
audit-vo-update = The VO “{ $text }” was changed
audit-vo-delete = The VO “{ $text }” was deleted
audit-vo-request-certificate = A certificate was requested for the VO “{ $text }”
audit-vo-import-signer = The VO “{ $text }” has a new certificate
audit-vo-switch-signer = The VO “{ $text }” signs with another certificate
audit-audit-retain = The retention of the audit log was changed
audit-audit-archive = The archiving of the audit log was changed
audit-audit-erase = The text of an audit event was erased
audit-message-retry = A message is sent once more
audit-message-drop = A message is not sent any more
audit-restore-repeat = A change that a restore had undone was reapplied
audit-restore-signing-keys = The newest signing keys are in use again after a restore
audit-restore-vo-signer = The VO “{ $text }” has its newest certificate again after a restore

# Role names, as used in the event descriptions.
audit-role-administrator = administrator
audit-role-reader = reader
audit-role-auditor = auditor
audit-role-user-administrator = user administrator
audit-role-clients = application administrator
audit-role-manager = manager of { $group }

# Fallbacks for an event that has no description, and for an erased entry.
audit-event = { $event }: { $object }
audit-erased = The text of this entry was erased

# The actor of an event.
audit-by = { $name }
audit-by-unknown = Unknown
audit-by-you = You
audit-by-operator = Operator ({ $name })
audit-by-anonymous = Not signed in
audit-by-itself = System

# The audit log page.
audit-intro = Changes, sign-ins and rejected attempts, newest first. Dates are in UTC.
audit-rejections = Rejected
audit-rejected-user = A sign-in as { $user } was rejected
audit-rejected-unknown-user = A sign-in by an unidentified user was rejected
audit-rejected-client = The application { $client } failed to authenticate
audit-attempts =
    { $count ->
        [one] { $number } attempt
       *[other] { $number } attempts
    }
audit-action-verify-factor = Asked for the second factor
audit-action-add-factor = Asked to add a second factor
audit-action-password = Asked to replace a temporary password
audit-action-aup = Asked to accept the acceptable use policy
audit-action-profile = Asked to complete the profile
audit-deleted-user = Deleted user { $id }
audit-deleted-group = { $id } (deleted)
audit-local-operator = system user { $uid }
audit-filter = Show
audit-all = All events
audit-users = Users
audit-groups = Groups
audit-applications = Applications
audit-sessions = Sign-ins
audit-settings = Settings
audit-user = User
audit-no-users = No user has this name or email address. To find a deleted user, enter the user ID.
audit-actor = Performed by
audit-actor-hint = A user or a client ID.
audit-since = From
audit-until = To
audit-invalid-date = Enter a date such as 2027-01-31.
audit-search = Apply filters
audit-reset = Clear filters
audit-what = Event
audit-who = By
audit-when = When
audit-nothing = No matching events
audit-archived = Older events are archived and are not shown here. An operator can search them for you.
audit-not-yet = Nothing found so far. “Next” searches further back.
audit-source-create = The identity source “{ $text }” was connected
audit-source-update = The settings of { $text } were changed
audit-source-delete = The identity source “{ $text }” was deleted
audit-source-add-key = A SCIM key was created for { $text }
audit-source-remove-key = A SCIM key of { $text } was removed
audit-source-agree = { $text } was allowed to suspend many users at once
audit-source-sync = The directory { $text } was read
audit-source-groups-missing = { $text } named no groups of { $user }
audit-source-user-missing = { $text } no longer lists { $user }
audit-source-user-found = { $text } lists { $user } again
audit-source-bind-group = { $group } was bound to a directory group of { $text }
audit-user-import = Access of { $user } was imported from the former server
audit-user-set-manager = { $user } was moved to the identity source “{ $text }”
audit-source-ambiguous = { $text } sent an identifier of { $user } beside one of another user, so the sign-in was rejected
audit-user-grant-app-role = { $user } was given the role { $text }
audit-user-revoke-app-role = The role { $text } was revoked from { $user }
audit-group-grant-app-role = The members of { $group } were given the role { $text }
audit-group-revoke-app-role = The role { $text } was revoked from the members of { $group }
audit-app-role-define = The role { $text } was saved
audit-app-role-delete = The role { $text } was deleted
audit-app-role-propose = The role { $text } was proposed for { $user }
audit-app-role-reject = The role { $text } for { $user } was rejected
audit-policy-set-save = The policies of { $client } were changed
audit-subscription-set = The event subscription “{ $text }” was saved
audit-subscription-delete = The event subscription “{ $text }” was deleted
audit-subscription-disable = The event subscription “{ $text }” was disabled
audit-subscription-enable = The event subscription “{ $text }” was enabled
audit-subscription-test = A test event was requested for “{ $text }”
audit-review-create = Review { $text } began
audit-review-answer = An access was reviewed in review { $text }
audit-review-extend = Review { $text } was extended
audit-review-cancel = Review { $text } was cancelled
audit-review-hold = Review { $text } is waiting for approval
audit-review-approve = The revocations of review { $text } were approved
audit-review-close = Review { $text } ended
audit-organisation-set = The organisation of { $group } was saved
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
audit-federation-key-add = A key was added to { $text }
audit-federation-key-promote = Another key signs for { $text }
audit-federation-key-retire = A key of { $text } was retired
audit-sign-in-rules-save = Sign-in rules were saved: { $text }
audit-hook-save = The hook { $text } was saved
audit-hook-delete = The hook { $text } was deleted
audit-action-hook = Checked by a hook
audit-user-view-start = The pages of { $user } were viewed as that user
audit-user-view-stop = The view as { $user } was ended
audit-user-store-proxy = A proxy certificate of { $user } was stored
audit-user-delete-proxy = The stored proxy certificates of { $user } were deleted
audit-user-generate-proxy = A proxy certificate of { $user } was issued to a client
audit-certificate-request-create = { $user } requested to link a certificate
audit-certificate-request-cancel = A certificate link request of { $user } was removed
audit-certificate-request-approve = A certificate link request of { $user } was approved
audit-certificate-request-reject = A certificate link request of { $user } was rejected
