# Everybody, and what is done with several people.
people-title = People
people-new = Add somebody
people-search = Name, user name, address or certificate
people-search-names = Name or user name
people-filter = Which people
people-only-all = All
people-only-suspended = Suspended
people-only-role = With a role
people-only-ending = Ending soon
# Joined by commas: "12 people, suspended, with “vogt”".
people-count =
    { $count ->
        [0] Nobody
        [one] 1 person
       *[other] { $number } people
    }
people-count-many = More than { $number } people
people-count-suspended = suspended
people-count-role = with a role
people-count-ending = whose accounts end within two weeks
people-count-search = with “{ $search }”
people-order = Order
people-by-name = By name
people-by-user-name = By user name
people-by-newest = Newest first
people-since = Member since
people-note-suspended = suspended
people-note-ended = ended on { $day }
people-note-ends = until { $day }

people-choose = Choose several
people-choose-end = Back to the list
people-pick = Choose { $name }
people-all = All that the list finds: { $people }
people-suspend = Suspend
people-let-in = Let in again
people-join = Add to a group
people-leave = Take out of a group
people-end = Set a last day

people-ask-suspend-one = Suspend { $name }?
people-ask-suspend =
    { $count ->
        [one] Suspend 1 person?
       *[other] Suspend { $number } people?
    }
people-ask-let-in-one = Let { $name } in again?
people-ask-let-in =
    { $count ->
        [one] Let 1 person in again?
       *[other] Let { $number } people in again?
    }
people-ask-join-one = Which group does { $name } join?
people-ask-join =
    { $count ->
        [one] Which group does 1 person join?
       *[other] Which group do { $number } people join?
    }
people-ask-leave-one = Take { $name } out of a group?
people-ask-leave =
    { $count ->
        [one] Take 1 person out of a group?
       *[other] Take { $number } people out of a group?
    }
people-ask-end-one = Until when is { $name } a member?
people-ask-end =
    { $count ->
        [one] Until when is 1 person a member?
       *[other] Until when are { $number } people members?
    }
people-ask-these = They are { $names }.
people-ask-all = This is for all that the list finds: { $people }.
people-ask-changed = The list has changed since you were asked. This is how it is now.
people-ask-left = There was no time for the others yet.
people-ask-suspended-one = Signing in is not possible until you let them in again.
people-ask-suspended = They are signed out, and can't sign in until you let them in again. Applications lose their access.
people-ask-sessions =
    { $count ->
        [one] 1 session ends.
       *[other] { $count } sessions end.
    }
people-ask-applications =
    { $count ->
        [one] 1 application loses access.
       *[other] { $count } applications lose access.
    }
people-ask-let-in-means = They can sign in again. What was ended stays ended.
people-ask-end-means = After that day they can't sign in any more.
people-group = Group
people-last-day = Last day
people-last-day-hint = As 2027-01-31. Leave it empty if there is none.
people-need-group = Choose a group.

people-done-suspend-one = { $name } is suspended.
people-done-suspend =
    { $count ->
        [one] 1 person is suspended.
       *[other] { $number } people are suspended.
    }
people-done-let-in-one = { $name } can sign in again.
people-done-let-in =
    { $count ->
        [one] 1 person can sign in again.
       *[other] { $number } people can sign in again.
    }
people-done-join-one = { $name } is in the group.
people-done-join =
    { $count ->
        [one] 1 person has joined the group.
       *[other] { $number } people have joined the group.
    }
people-done-leave-one = { $name } has left the group.
people-done-leave =
    { $count ->
        [one] 1 person has left the group.
       *[other] { $number } people have left the group.
    }
people-done-end-one = The last day of { $name } is changed.
people-done-end =
    { $count ->
        [one] The last day of 1 person is changed.
       *[other] The last day of { $number } people is changed.
    }
people-was-so = All was so already.
people-back = All is as it was before.
people-none-chosen = Nobody was chosen, and nothing was done.
people-none-to-suspend = There is nobody here whom you could suspend.
people-none-to-let-in = Nobody here is suspended.
people-gone = There is nobody here any more.
people-not-allowed = { $name }: you may not do this for them.
people-not-last = { $name }: the organisation would be without an administrator.
people-not-many = { $name }: this would be too many groups.
people-not-gone = { $name }: not there any more.
people-not-possible = { $name }: this is not possible.
people-not-known = { $name }: it is not known yet whether it was done.
people-not-now = { $name }: this did not work now. Please try again.
people-not-more = And { $number } more.
people-not-back =
    { $count ->
        [one] 1 person could not be brought back.
       *[other] { $count } people could not be brought back.
    }

# A person's page.
person-edit = Change details
person-suspended = Suspended since { $day }.
person-ended = The account ended on { $day }.
person-temporary-password = The password is temporary: at the next sign-in a new one is chosen.
person-has-to-sign = The rules of use are to be signed at the next sign-in.
person-needs-factor = They have to add a second factor when they next sign in.
person-passkeys = { $count ->
    [one] { $count } passkey
   *[other] { $count } passkeys
}
person-reset-factors = Remove all second factors
person-ask-reset-factors = Remove all second factors of { $name }?
person-means-reset-factors = They are signed out, and their password is then enough to get in or to add a new factor. Make sure that it is they who ask: call them back.
person-done-reset-factors = The second factors are removed.
person-incomplete = Some details are missing, and asked for at the next sign-in.
person-folded = { $count } entries
person-groups = Groups
person-groups-none = In no group.
person-group-from = from { $day }
person-group-until = until { $day }
person-leave = Remove from { $group }
person-roles = Roles
person-role-reader = Reader
person-role-reader-gives = sees everything, and changes nothing
person-role-auditor = Auditor
person-role-auditor-gives = sees everything, and what happened
person-role-people = People's administrator
person-role-people-gives = looks after people and groups
person-role-applications = Applications' administrator
person-role-applications-gives = looks after applications
person-role-administrator = Administrator
person-role-administrator-gives = may do everything here
person-role-managing = Manager of a group
person-role-manager-gives = looks after the group and those below it
person-role-manager = Manager of { $group }
person-role-by = by the group { $group }
person-withdraw-role = Withdraw: { $role }
person-signing-in = Signing in
person-password-forbidden = none: signs in through another service
person-password-none = none yet
person-mail-link = Mail a link for a new one
person-show-link = Show a link to pass on
person-certificate-ended = expired
person-unlink = Unlink { $what }
person-sessions =
    { $count ->
        [0] Signed in nowhere
        [one] Signed in at one place
       *[other] Signed in at { $count } places
    }
person-last-login = last on { $day }
person-applications = Applications
person-access-since = allowed on { $day }
person-application-own = looks after it
person-withdraw-access = Withdraw access of { $application }
person-attributes = Attributes
person-labels = Labels
person-remove-note = Remove { $name }
person-account = Account
person-ends = The last day is { $day }
person-rules-signed = Rules of use signed on { $day }
person-rules-former = an earlier version
person-rules-unsigned = Rules of use not signed
person-ask-again = Ask to sign again
person-sign-for = Note as signed
person-delete = Delete the account
person-erase = Erase all data
person-more = Add something
person-more-hint = Roles, certificates, keys, other logins, attributes, labels
person-give-role = Give a role
person-add-certificate = Add a certificate
person-add-key = Add an SSH key
person-add-login = Link another login
person-set-attribute = Set an attribute
person-set-label = Set a label
person-history = What happened with this account

# Questions on it.
person-add = Add
person-give = Give
person-withdraw = Withdraw
person-unlink-it = Unlink
person-ask-end-access = Sign { $name } out everywhere?
person-ask-withdraw = Withdraw this application's access to the account of { $name }?
person-ask-certificate = A certificate of { $name }
person-ask-key = An SSH key of { $name }
person-ask-login = Another login of { $name }
person-ask-unlink = Unlink this from the account of { $name }?
person-ask-role = Which role does { $name } get?
person-ask-withdraw-role = Withdraw this role of { $name }?
person-ask-sign-again = Ask { $name } to sign the rules of use again?
person-ask-sign-for = Has { $name } signed the rules of use elsewhere?
person-ask-attribute = An attribute of { $name }
person-ask-label = A label of { $name }
person-ask-delete = Delete the account of { $name }?
person-ask-erase = Erase all that is known of { $name }?
person-means-end-access = Applications lose their access, too. The password stays.
person-means-withdraw = It asks for access at the next sign-in.
person-means-unlink = Signing in with it is not possible any more.
person-means-withdraw-role = This signs them out everywhere.
person-means-sign-again = Until then, the account gets nothing new.
person-means-attribute = Applications may see it.
person-means-delete = There is no way back. The history goes on naming the account.
person-means-erase = There is no way back. Names, addresses and all else that was held here go, also from the history and from mails that wait. Nobody else gets the user name.
person-loses-groups =
    { $count ->
        [one] 1 group loses a member.
       *[other] { $count } groups lose a member.
    }
person-loses-identities =
    { $count ->
        [one] 1 certificate, key or login goes.
       *[other] { $count } certificates, keys and logins go.
    }
person-loses-own =
    { $count ->
        [one] 1 application loses an owner.
       *[other] { $count } applications lose an owner.
    }
person-certificate = Certificate
person-certificate-hint = Its text, which begins with -----BEGIN CERTIFICATE-----
person-names-hint = Without the text, its two names are enough.
person-key = Public key
person-key-hint = One line, as in id_ed25519.pub
person-login-kind = What kind of login is it?
person-login-issuer = Issuer
person-login-issuer-hint = The address of the provider, or its entity id.
person-login-subject = Subject
person-login-subject-hint = How the provider names this person.
person-role = Role
person-role-group = Group, for a manager
person-role-until = Last day
person-role-until-hint = As 2027-01-31. Leave it empty if the role does not end.
person-signed-on = Signed on
person-signed-on-hint = As 2027-01-31. Leave it empty for today.
person-note-name = Name
person-note-value = Value
person-label-hint = As site, or with a prefix: example.org/site

# What became of it.
person-done-profile = The details are saved.
person-done-added = It belongs to the account now.
person-done-unlinked = It is unlinked.
person-done-role = The role is given.
person-done-role-withdrawn = The role is withdrawn.
person-done-end-access = All sessions and tokens are ended.
person-done-ask-again = The rules of use are to be signed again.
person-done-sign-for = The signature is noted.
person-done-note = This is saved.
person-done-mailed = A link for a new password was sent to { $address }.
person-done-delete = The account of { $name } is deleted.
person-done-erase = { $name } is erased. The last traces go within minutes.
person-not-taken = Another account has this already.
person-not-erased = This belonged to somebody who was erased. An operator can give it back.
person-not-last = The organisation would be without an administrator. Make another one first.
person-not-held = The role is held for ever. Withdraw it before you give it for a time.
person-not-yet = This is not possible yet: the organisation's servers are being upgraded.
person-not-active = The account is suspended or has ended, so no link would work.
person-not-mailed = No mail can be sent. Show a link instead, and pass it on.
person-not-ruled = There are no rules of use.
person-not-possible = This does not fit here. Please check it.
person-name-taken = Somebody has this user name.
person-email-taken = Somebody has this address.

person-link-copy = Copy the link
person-link-title = A link for { $name }
person-link-words = Whoever opens it chooses the password of this account. It works once, until { $until }, and is shown only now.
person-link-done = Done

# Their details.
person-details = More details
person-shown-name = Name to show
person-language = Language
person-external-id = Id elsewhere
person-program = This is the account of a program

# A new account.
person-new-submit = Create the account
person-new-user-name-hint = Leave it empty to take it from the address.
person-new-need-user-name = The address makes no user name. Please choose one.
person-new-link = How does the link for the first password get there?
person-new-mail = By mail
person-new-show = You pass it on
person-new-show-hint = it is shown next, and works for an hour
person-new-made = The account is there.
person-new-mailed = The account is there. The link for a password was sent to { $address }.
person-new-not-mailed = The account is there, but no mail could be sent. Show a link instead, and pass it on.
