# The user list and bulk actions.
users-title = People
users-new = Add somebody
users-search = Name, user name, address or certificate
users-search-names = Name or user name
users-filter = Which people
users-only-all = All
users-only-suspended = Suspended
users-only-role = With a role
users-only-ending = Ending soon
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Nobody
        [one] 1 person
       *[other] { $number } people
    }
users-count-many = More than { $number } people
users-count-suspended = suspended
users-count-role = with a role
users-count-ending = whose accounts end within two weeks
users-count-search = with “{ $search }”
users-order = Order
users-by-name = By name
users-by-user-name = By user name
users-by-newest = Newest first
users-since = Member since
users-note-suspended = suspended
users-note-ended = ended on { $day }
users-note-ends = until { $day }

users-choose = Choose several
users-choose-end = Back to the list
users-pick = Choose { $name }
users-all = All that the list finds: { $users }
users-suspend = Suspend
users-resume = Let in again
users-join = Add to a group
users-leave = Take out of a group
users-end = Set a last day

users-ask-suspend-one = Suspend { $name }?
users-ask-suspend =
    { $count ->
        [one] Suspend 1 person?
       *[other] Suspend { $number } people?
    }
users-ask-resume-one = Let { $name } in again?
users-ask-resume =
    { $count ->
        [one] Let 1 person in again?
       *[other] Let { $number } people in again?
    }
users-ask-join-one = Which group does { $name } join?
users-ask-join =
    { $count ->
        [one] Which group does 1 person join?
       *[other] Which group do { $number } people join?
    }
users-ask-leave-one = Take { $name } out of a group?
users-ask-leave =
    { $count ->
        [one] Take 1 person out of a group?
       *[other] Take { $number } people out of a group?
    }
users-ask-end-one = Until when is { $name } a member?
users-ask-end =
    { $count ->
        [one] Until when is 1 person a member?
       *[other] Until when are { $number } people members?
    }
users-ask-these = They are { $names }.
users-ask-all = This is for all that the list finds: { $users }.
users-ask-changed = The list has changed since you were asked. This is how it is now.
users-ask-left = There was no time for the others yet.
users-ask-suspended-one = Signing in is not possible until you let them in again.
users-ask-suspended = They are signed out, and can't sign in until you let them in again. Applications lose their access.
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
users-ask-resume-means = They can sign in again. What was ended stays ended.
users-ask-end-means = After that day they can't sign in any more.
users-group = Group
users-last-day = Last day
users-last-day-hint = As 2027-01-31. Leave it empty if there is none.
users-need-group = Choose a group.

users-done-suspend-one = { $name } is suspended.
users-done-suspend =
    { $count ->
        [one] 1 person is suspended.
       *[other] { $number } people are suspended.
    }
users-done-resume-one = { $name } can sign in again.
users-done-resume =
    { $count ->
        [one] 1 person can sign in again.
       *[other] { $number } people can sign in again.
    }
users-done-join-one = { $name } is in the group.
users-done-join =
    { $count ->
        [one] 1 person has joined the group.
       *[other] { $number } people have joined the group.
    }
users-done-leave-one = { $name } has left the group.
users-done-leave =
    { $count ->
        [one] 1 person has left the group.
       *[other] { $number } people have left the group.
    }
users-done-end-one = The last day of { $name } is changed.
users-done-end =
    { $count ->
        [one] The last day of 1 person is changed.
       *[other] The last day of { $number } people is changed.
    }
users-was-so = All was so already.
users-back = All is as it was before.
users-none-chosen = Nobody was chosen, and nothing was done.
users-none-to-suspend = There is nobody here whom you could suspend.
users-none-to-resume = Nobody here is suspended.
users-gone = There is nobody here any more.
users-not-allowed = { $name }: you may not do this for them.
users-not-last = { $name }: the organisation would be without an administrator.
users-not-many = { $name }: this would be too many groups.
users-not-gone = { $name }: not there any more.
users-not-possible = { $name }: this is not possible.
users-not-known = { $name }: it is not known yet whether it was done.
users-not-now = { $name }: this did not work now. Please try again.
users-not-more = And { $number } more.
users-not-back =
    { $count ->
        [one] 1 person could not be brought back.
       *[other] { $count } people could not be brought back.
    }

# The user detail page.
user-edit = Change details
user-suspended = Suspended since { $day }.
user-ended = The account ended on { $day }.
user-temporary-password = The password is temporary: at the next sign-in a new one is chosen.
user-has-to-sign = The rules of use are to be signed at the next sign-in.
user-needs-factor = They have to add a second factor when they next sign in.
user-passkeys = { $count ->
    [one] { $count } passkey
   *[other] { $count } passkeys
}
user-reset-factors = Remove all second factors
user-ask-reset-factors = Remove all second factors of { $name }?
user-means-reset-factors = They are signed out, and their password is then enough to get in or to add a new factor. Make sure that it is they who ask: call them back.
user-done-reset-factors = The second factors are removed.
user-incomplete = Some details are missing, and asked for at the next sign-in.
user-folded = { $count } entries
user-groups = Groups
user-groups-none = In no group.
user-group-from = from { $day }
user-group-until = until { $day }
user-leave = Remove from { $group }
user-roles = Roles
user-role-reader = Reader
user-role-reader-gives = sees everything, and changes nothing
user-role-auditor = Auditor
user-role-auditor-gives = sees everything, and what happened
user-role-user-administrator = People's administrator
user-role-user-administrator-gives = looks after people and groups
user-role-applications = Applications' administrator
user-role-applications-gives = looks after applications
user-role-administrator = Administrator
user-role-administrator-gives = may do everything here
user-role-managing = Manager of a group
user-role-manager-gives = looks after the group and those below it
user-role-manager = Manager of { $group }
user-role-by = by the group { $group }
user-revoke-role = Withdraw: { $role }
user-signing-in = Signing in
user-password-forbidden = none: signs in through another service
user-password-none = none yet
user-email-link = Mail a link for a new one
user-show-link = Show a link to pass on
user-certificate-ended = expired
user-unlink = Unlink { $what }
user-sessions =
    { $count ->
        [0] Signed in nowhere
        [one] Signed in at one place
       *[other] Signed in at { $count } places
    }
user-last-login = last on { $day }
user-applications = Applications
user-access-since = allowed on { $day }
user-application-own = looks after it
user-revoke-access = Withdraw access of { $application }
user-attributes = Attributes
user-labels = Labels
user-remove-note = Remove { $name }
user-account = Account
user-ends = The last day is { $day }
user-aup-signed = Rules of use signed on { $day }
user-aup-former = an earlier version
user-aup-unsigned = Rules of use not signed
user-ask-again = Ask to sign again
user-sign-for = Note as signed
user-delete = Delete the account
user-erase = Erase all data
user-more = Add something
user-more-hint = Roles, certificates, keys, other logins, attributes, labels
user-give-role = Give a role
user-add-certificate = Add a certificate
user-add-key = Add an SSH key
user-add-login = Link another login
user-set-attribute = Set an attribute
user-set-label = Set a label
user-history = What happened with this account

# Forms and confirmation prompts on the user detail page.
user-add = Add
user-give = Give
user-revoke = Withdraw
user-unlink-it = Unlink
user-ask-end-access = Sign { $name } out everywhere?
user-ask-revoke = Withdraw this application's access to the account of { $name }?
user-ask-certificate = A certificate of { $name }
user-ask-key = An SSH key of { $name }
user-ask-login = Another login of { $name }
user-ask-unlink = Unlink this from the account of { $name }?
user-ask-role = Which role does { $name } get?
user-ask-revoke-role = Withdraw this role of { $name }?
user-ask-sign-again = Ask { $name } to sign the rules of use again?
user-ask-sign-for = Has { $name } signed the rules of use elsewhere?
user-ask-attribute = An attribute of { $name }
user-ask-label = A label of { $name }
user-ask-delete = Delete the account of { $name }?
user-ask-erase = Erase all that is known of { $name }?
user-means-end-access = Applications lose their access, too. The password stays.
user-means-revoke = It asks for access at the next sign-in.
user-means-unlink = Signing in with it is not possible any more.
user-means-revoke-role = This signs them out everywhere.
user-means-sign-again = Until then, the account gets nothing new.
user-means-attribute = Applications may see it.
user-means-delete = There is no way back. The history goes on naming the account.
user-means-erase = There is no way back. Names, addresses and all else that was held here go, also from the history and from mails that wait. Nobody else gets the user name.
user-loses-groups =
    { $count ->
        [one] 1 group loses a member.
       *[other] { $count } groups lose a member.
    }
user-loses-identities =
    { $count ->
        [one] 1 certificate, key or login goes.
       *[other] { $count } certificates, keys and logins go.
    }
user-loses-own =
    { $count ->
        [one] 1 application loses an owner.
       *[other] { $count } applications lose an owner.
    }
user-certificate = Certificate
user-certificate-hint = Its text, which begins with -----BEGIN CERTIFICATE-----
user-names-hint = Without the text, its two names are enough.
user-key = Public key
user-key-hint = One line, as in id_ed25519.pub
user-login-kind = What kind of login is it?
user-login-issuer = Issuer
user-login-issuer-hint = The address of the provider, or its entity id.
user-login-subject = Subject
user-login-subject-hint = How the provider names this person.
user-role = Role
user-role-group = Group, for a manager
user-role-until = Last day
user-role-until-hint = As 2027-01-31. Leave it empty if the role does not end.
user-signed-on = Signed on
user-signed-on-hint = As 2027-01-31. Leave it empty for today.
user-note-name = Name
user-note-value = Value
user-label-hint = As site, or with a prefix: example.org/site

# Results of actions on a user.
user-done-profile = The details are saved.
user-done-added = It belongs to the account now.
user-done-unlinked = It is unlinked.
user-done-role = The role is given.
user-done-role-revoked = The role is withdrawn.
user-done-end-access = All sessions and tokens are ended.
user-done-ask-again = The rules of use are to be signed again.
user-done-sign-for = The signature is noted.
user-done-note = This is saved.
user-done-emailed = A link for a new password was sent to { $address }.
user-done-delete = The account of { $name } is deleted.
user-done-erase = { $name } is erased. The last traces go within minutes.
user-not-taken = Another account has this already.
user-not-erased = This belonged to somebody who was erased. An operator can give it back.
user-not-last = The organisation would be without an administrator. Make another one first.
user-not-held = The role is held for ever. Withdraw it before you give it for a time.
user-not-yet = This is not possible yet: the organisation's servers are being upgraded.
user-not-active = The account is suspended or has ended, so no link would work.
user-not-emailed = No mail can be sent. Show a link instead, and pass it on.
user-not-ruled = There are no rules of use.
user-not-possible = This does not fit here. Please check it.
user-name-taken = Somebody has this user name.
user-email-taken = Somebody has this address.

user-link-copy = Copy the link
user-link-title = A link for { $name }
user-link-text = Whoever opens it chooses the password of this account. It works once, until { $until }, and is shown only now.
user-link-done = Done

# The profile form.
user-details = More details
user-shown-name = Name to show
user-language = Language
user-external-id = Id elsewhere
user-program = This is the account of a program

# The form for creating a user.
user-new-submit = Create the account
user-new-user-name-hint = Leave it empty to take it from the address.
user-new-need-user-name = The address makes no user name. Please choose one.
user-new-link = How does the link for the first password get there?
user-new-email = By mail
user-new-show = You pass it on
user-new-show-hint = it is shown next, and works for an hour
user-new-created = The account is there.
user-new-emailed = The account is there. The link for a password was sent to { $address }.
user-new-not-emailed = The account is there, but no mail could be sent. Show a link instead, and pass it on.
