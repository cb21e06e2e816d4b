# The user list and bulk actions.
users-title = Users
users-lead = Everyone with an account in this organisation.
users-new = Add user
users-import = Import
users-invite = Invite users
users-cancel = Cancel
users-search = Name, email or certificate
users-search-names = Name or username
users-filter = User categories
users-only-expired = Expired
users-only-all = All
users-only-suspended = Suspended
users-only-role = Admin roles
users-only-ending = Expiring soon
# Parts of the result summary, joined by commas: "12 users, suspended, with “vogt”".
users-count =
    { $count ->
        [0] No users
        [one] 1 user
       *[other] { $number } users
    }
users-count-many = More than { $number } users
users-count-suspended = suspended
users-count-role = with an admin role
users-count-expired = expired
users-count-ending = expiring within two weeks
users-count-search = with “{ $search }”
users-count-group = in { $group }
users-order = Sort order
users-group-too-large = This group is too large for a filter. Its own page lists its members.
users-group-filter = Filter by group
users-by-name = By last name
users-by-expiry = By expiry date
users-empty = No matching users
users-empty-category = Users appear here when they match the selected category and group.
users-empty-hint = Try a shorter search text or another category.
users-method = Signs in with
users-last-sign-in = Last sign-in
users-never = Never
users-status = Status
users-status-active = Active
users-status-suspended = Suspended
users-status-expired = Expired
users-status-expiring = Expires in { $duration }
users-status-grace = Grace period
users-status-unconfirmed = Not confirmed
users-status-delayed = Temporarily locked
users-status-aup = Policy not accepted
users-status-action = Action required
users-status-no-method = Not set up
users-by-user-name = By username
users-by-newest = Newest first

users-pick = Select { $name }
users-select = Select
users-actions = Actions
users-selected = Selected users
users-all = Apply to all matches: { $users }
users-suspend = Suspend
users-resume = Resume
users-join = Add to group
users-leave = Remove from group
users-end = Set expiry date

users-ask-suspend-one = Suspend { $name }?
users-ask-suspend =
    { $count ->
        [one] Suspend 1 user?
       *[other] Suspend { $number } users?
    }
users-ask-resume-one = Resume { $name }?
users-ask-resume =
    { $count ->
        [one] Resume 1 user?
       *[other] Resume { $number } users?
    }
users-ask-join-one = Add { $name } to a group
users-ask-join =
    { $count ->
        [one] Add 1 user to a group
       *[other] Add { $number } users to a group
    }
users-ask-leave-one = Remove { $name } from a group?
users-ask-leave =
    { $count ->
        [one] Remove 1 user from a group?
       *[other] Remove { $number } users from a group?
    }
users-ask-end-one = Set the expiry date of { $name }
users-ask-end =
    { $count ->
        [one] Set the expiry date of 1 user
       *[other] Set the expiry date of { $number } users
    }
users-ask-these = This applies to { $names }.
users-ask-all = This applies to all matches: { $users }.
users-ask-changed = The list has changed since you confirmed. Check it and confirm again.
users-ask-left = The time limit was reached. Continue with the remaining users.
users-ask-suspended-one = They can't sign in until you resume the account.
users-ask-suspended = They are signed out, and can't sign in until you resume their accounts. Applications lose their access.
users-ask-sessions =
    { $count ->
        [one] 1 session ends.
       *[other] { $count } sessions end.
    }
users-ask-applications =
    { $count ->
        [one] 1 application loses access.
       *[other] { $count } applications lose access.
    }
users-ask-resume-means = They can sign in again. Earlier sessions and tokens stay revoked.
users-ask-end-means = After that day they can't sign in any more.
users-group = Group
users-last-day = Last day
users-last-day-hint = Leave empty for no expiry.
users-unknown-group = No group has this name. Select one of the matches.
users-need-group = Choose a group.

users-done-suspend-one = { $name } is suspended.
users-done-suspend =
    { $count ->
        [one] 1 user is suspended.
       *[other] { $number } users are suspended.
    }
users-done-resume-one = { $name } can sign in again.
users-done-resume =
    { $count ->
        [one] 1 user can sign in again.
       *[other] { $number } users can sign in again.
    }
users-done-join-one = { $name } is in the group.
users-done-join =
    { $count ->
        [one] 1 user has joined the group.
       *[other] { $number } users have joined the group.
    }
users-done-leave-one = { $name } has left the group.
users-done-leave =
    { $count ->
        [one] 1 user has left the group.
       *[other] { $number } users have left the group.
    }
users-done-end-one = The expiry date of { $name } was changed.
users-done-end =
    { $count ->
        [one] The expiry date of 1 user was changed.
       *[other] The expiry date of { $number } users was changed.
    }
users-was-so = No changes were needed.
users-back = The change was undone.
users-none-chosen = No users were selected.
users-none-to-suspend = None of these users can be suspended.
users-none-to-resume = None of these users is suspended.
users-gone = These users no longer exist.
users-not-allowed = { $name }: you may not do this for them.
users-not-last = { $name }: the organisation would be without an administrator.
users-not-many = { $name }: this would be too many groups.
users-not-gone = { $name }: the user or group no longer exists.
users-not-possible = { $name }: this is not possible.
users-not-known = { $name }: it is not known yet whether it was done.
users-not-now = { $name }: this did not work now. Please try again.
users-not-more = And { $number } more.
users-not-back =
    { $count ->
        [one] The change could not be undone for 1 user.
       *[other] The change could not be undone for { $count } users.
    }

# The user detail page.
user-edit = Edit profile
user-facts = Details
user-view-all = View all
user-suspended = Suspended since { $day }
user-ended = Expired on { $day }
user-temporary-password = They will be asked to replace their temporary password.
user-has-to-sign = They will be asked to accept the acceptable use policy. Until then, they get no new tokens.
user-needs-factor = They have to add a second factor when they next sign in.
user-passkeys = { $count ->
    [one] { $count } passkey
   *[other] { $count } passkeys
}
user-reset-factors = Reset MFA
user-ask-reset-factors = Remove all second factors of { $name }?
user-means-reset-factors = They are signed out, and their password is then enough to sign in or to add a new factor. Verify who is asking, for example by calling them back.
user-done-reset-factors = The second factors are removed.
user-incomplete = They will be asked to complete the required profile fields.
user-folded = { $count } entries
user-groups = Groups
user-groups-none = Not a member of any group.
user-group-from = from { $day }
user-group-until = until { $day }
user-leave = Remove from { $group }
user-roles = Admin roles
user-roles-none = No admin roles.
user-app-roles = Application roles
user-app-roles-none = None. Roles are assigned on each application's page.
user-role-reader = Reader
user-role-reader-gives = Views everything except the audit log
user-role-auditor = Auditor
user-role-auditor-gives = Views everything, including the audit log
user-role-user-administrator = User administrator
user-role-user-administrator-gives = Manages users and groups
user-role-applications = Application administrator
user-role-applications-gives = Manages applications
user-role-administrator = Administrator
user-role-administrator-gives = Has every permission
user-role-managing = Group manager
user-role-manager-gives = Manages one group and its subgroups
user-role-manager = Manager of { $group }
user-role-by = through the group { $group }
user-role-included = included in { $role }
user-revoke-role = Revoke: { $role }
user-signing-in = Sign-in methods
user-password-forbidden = Not allowed by the user's identity source
user-password-none = Not set
user-password-set = Set
user-password-directory = Checked by the user's directory
user-email-link = Email password link
user-show-link = Show password link
user-certificate-ended = expired
user-unlink = Unlink { $what }
user-sessions =
    { $count ->
        [one] 1 active session
       *[other] { $count } active sessions
    }
user-last-login = Last sign-in on { $day }
user-applications = Applications
user-access-since = Access granted on { $day }
user-application-own = Owner
user-revoke-access = Revoke access of { $application }
user-emails = Emails sent
user-emails-none = No recent emails.
user-attributes = Attributes
user-attribute-self-entered = Entered by the user, and not confirmed
user-labels = Labels
user-remove-note = Remove { $name }
user-account = Account
user-ends = Expires on { $day }
user-no-expiry = No expiry date
user-aup-signed = Accepted on { $day }
user-aup-former = an earlier version
user-aup-unsigned = Not accepted
user-ask-again = Ask to sign again
user-sign-for = Record signature
user-danger = Danger zone
user-suspend = Suspend account
user-suspend-hint = Blocks sign-in and revokes all tokens. You can resume the account later.
user-delete = Delete account
user-delete-button = Delete
user-delete-hint = Removes the account and its memberships. This can't be undone.
user-erase = Erase personal data
user-erase-button = Erase
user-erase-hint = Deletes the account, and also removes the user from the audit log. This can't be undone.
user-more = More
user-give-role = Grant role
user-add-certificate = Add a certificate
user-add-key = Add an SSH key
user-add-login = Link an external account
user-set-attribute = Set an attribute
user-set-label = Set a label
user-history = View audit log

# Forms and confirmation prompts on the user detail page.
user-add = Add
user-give = Grant
user-revoke = Revoke
user-unlink-it = Unlink
user-ask-end-access = Sign { $name } out everywhere?
user-ask-revoke = Revoke this application's access to the account of { $name }?
user-ask-remove-device = Remove a trusted device of { $name }?
user-ask-certificate = Add a certificate for { $name }
user-ask-key = Add an SSH key for { $name }
user-ask-login = Link an external account to { $name }
user-ask-unlink = Unlink this from the account of { $name }?
user-ask-role = Grant an admin role to { $name }
user-ask-revoke-role = Revoke this role of { $name }?
user-ask-sign-again = Ask { $name } to sign the acceptable use policy again?
user-ask-sign-for = Has { $name } signed the acceptable use policy elsewhere?
user-ask-attribute = Set an attribute of { $name }
user-ask-label = Set a label of { $name }
user-ask-delete = Delete the account of { $name }?
user-ask-erase = Erase all personal data of { $name }?
user-means-end-access = Applications lose their access, too. The password stays.
user-means-revoke = It asks for access at the next sign-in.
user-trusted-until = Trusted device until { $day }
user-remove-device = Stop trusting { $device }
user-means-remove-device = The next sign-in on this device requires the second factor. Sessions that skipped the second factor on it are signed out. If the device is lost, also sign the user out everywhere.
user-means-unlink = Signing in with it is not possible any more.
user-means-revoke-manager = They lose this role’s permissions immediately. They stay signed in, unless the role is temporary.
user-means-revoke-role = This signs them out everywhere.
user-means-sign-again = Until then, they get no new sessions or tokens.
user-means-attribute = Applications may see it.
user-means-delete = This can't be undone. The audit log keeps the account's events.
user-means-erase = This can't be undone. Names, addresses and all other personal data are removed, also from the audit log and from queued emails. The username can't be reused.
user-loses-groups =
    { $count ->
        [one] 1 group loses a member.
       *[other] { $count } groups lose a member.
    }
user-loses-identities =
    { $count ->
        [one] 1 certificate, key or linked account is removed.
       *[other] { $count } certificates, keys and linked accounts are removed.
    }
user-loses-own =
    { $count ->
        [one] 1 application loses an owner.
       *[other] { $count } applications lose an owner.
    }
user-certificate = Certificate
user-certificate-hint = In PEM format, beginning with -----BEGIN CERTIFICATE-----
user-names-hint = If you don't have the certificate, enter its subject and issuer.
user-key = Public key
user-key-hint = One line, as in id_ed25519.pub
user-login-kind = Protocol
user-login-issuer = Issuer
user-login-issuer-hint = The provider's issuer URL or entity ID.
user-login-subject = Subject
user-login-subject-hint = The user's identifier at the provider.
user-role = Role
user-role-group = Group, for a group manager
user-role-not-for-group = This role applies to the whole organisation. Remove the group, or select the group manager role.
user-role-until = Last day
user-role-until-hint = Leave empty for a permanent role.
user-signed-on = Signed on
user-signed-on-hint = Leave empty for today.
user-note-name = Name
user-note-value = Value
user-label-hint = For example site, or with a prefix: example.org/site

# Results of actions on a user.
user-done-profile = The profile was saved.
user-done-added = Added to the account.
user-done-unlinked = Unlinked from the account.
user-done-role = The role was granted.
user-done-role-revoked = The role was revoked.
user-done-end-access = All sessions and tokens were revoked.
user-done-ask-again = The acceptable use policy must be signed again.
user-done-sign-for = The signature was recorded.
user-done-note = The change was saved.
user-done-emailed = A link for a new password was sent to { $address }.
user-done-delete = The account of { $name } is deleted.
user-done-erase = { $name } is erased. The remaining data is removed within minutes.
user-not-taken = Another account has this already.
user-not-taken-saml = Another account has this identifier already, possibly in another spelling, such as with other capital letters.
user-not-erased = This belonged to an erased user. An operator can readmit them.
user-not-last = The organisation would be without an administrator. Appoint another one first.
user-not-held = The user has this role permanently. Revoke it before granting it with an expiry date.
user-not-yet = This is not possible yet: the organisation's servers are being upgraded.
user-not-active = The account is suspended or has expired, so no link would work.
user-not-emailed = The email can't be sent. Show the link instead, and pass it on.
user-not-ruled = There is no acceptable use policy.
user-not-possible = This value is not valid. Please check it.
user-name-taken = Another user has this username.
user-email-taken = Another user has this email address.

user-link-title = Password link for { $name }
user-link-label = Password link
user-link-text = Anyone with this link can set the account's password. It works once, until { $until }, and is shown only now.
user-link-done = Done

# The profile form.
user-details = More details
user-shown-name = Display name
user-language = Language
user-external-id = External ID
user-program = Service account

# The form for creating a user.
user-new-submit = Create user
user-new-lead = The user chooses their own password through a link.
user-new-user-name-hint = Leave empty to derive it from the email address.
user-new-need-user-name = No username can be derived from this email address. Please enter one.
user-new-link = Password link
user-new-email = Send by email
user-new-show = Show it to me
user-new-show-hint = You pass it on. It is valid for an hour.
user-new-created = The user was created.
user-new-emailed = The user was created. The link for a password was sent to { $address }.
user-new-not-emailed = The user was created, but the email could not be sent. Show the link instead, and pass it on.
