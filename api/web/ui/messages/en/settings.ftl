# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Settings
settings-operator = Your operator sets this
settings-saved = Saved: { $title }.

settings-name = Name and logo
settings-name-now = People read “{ $name }” above every page.
settings-display-name = What is your organisation called?
settings-display-name-hint = People read this name on every page and in mails.
settings-logo = Logo
settings-logo-file = Picture
settings-logo-hint = A PNG file of at most 64 KiB. It is shown 48 pixels high.
settings-logo-save = Use this logo
settings-logo-remove = Remove the logo
settings-logo-none = Please choose a picture first.
settings-logo-large = This picture is too large: 64 KiB is the most.
settings-logo-side = This picture is too wide or too high: 2048 pixels is the most.
settings-logo-invalid-png = This is no PNG picture. Most programs can save one as PNG.
settings-logo-saved = Your logo is on every page now.
settings-logo-removed = The logo is removed.

settings-help = Help and privacy
settings-help-now = Whoever needs help is sent to { $to }.
settings-help-none = Pages don't say yet where people get help.
settings-support-email = E-mail address for questions
settings-support-url = Page with help
settings-support-url-hint = Pages link to it. Without one they show the e-mail address.
settings-privacy-url = Page about privacy
settings-privacy-url-hint = It says what happens with people's data. All pages link to it.

settings-joining = Joining
settings-registration = How do people get an account?
settings-registration-off = By invitation
settings-registration-off-hint = Nobody can ask for an account. You invite people or add them.
settings-registration-approval = They ask, you decide
settings-registration-approval-hint = Anybody can ask for an account, and somebody decides.
settings-registration-open = They ask and get one
settings-registration-open-hint = Whoever confirms an e-mail address gets an account.
settings-requests-email = Who is told of new requests?
settings-requests-email-hint = An e-mail address. Without one, the administrators are told.
settings-registration-groups = Which groups can people ask for at once?
settings-registration-groups-hint = Full names with commas between them: cms, cms/analysis. Managers of these groups may decide, too.
settings-default-groups = Which groups does every new person join?
settings-groups-hint = Full names with commas between them: cms, cms/analysis.
settings-no-groups = There is no group with one of these names.

settings-fields = What people fill in
settings-fields-now = Besides name and e-mail address, people are asked for: { $fields }.
settings-fields-none = People are asked for their name and e-mail address.
settings-need-hidden = Not asked for
settings-need-optional = May be filled in
settings-need-mandatory = Must be filled in
settings-nickname = Nickname
settings-notes = Why they want to join (asked of new people alone)
settings-certificate = Certificate (asked of new people alone)
settings-attribute = One more field
settings-attribute-hint = A name of your own, such as orcid. People may fill it in then.
settings-invalid-attribute = There is a field with this name already, or it can't be one.

settings-own = What people change themselves
settings-own-now = In their own profile, people change: { $fields }.
settings-own-none = People change nothing in their profile.
settings-own-name = Name
settings-own-picture = Picture
settings-own-language = Language
settings-own-gender = Gender

settings-emails = Mails
settings-language = Language of mails
settings-language-now = Mails are in { $language }, unless somebody has chosen another language.
settings-language-none = No language is chosen. So people can't get a new password by mail.
settings-email-language = In which language are mails?
settings-email-language-hint = Whoever has chosen a language in their profile gets that one.
settings-no-language = None: no new passwords by mail
settings-emails-change = Change the language
settings-emails-texts = What mails say
settings-emails-own = your text
settings-email-text = Subject and text
settings-email-text-hint = The first line is the subject. An empty line follows, then the text.
settings-email-error = Line { $line }: { $what }
settings-email-values = What the text can name
settings-email-preview = Preview
settings-email-preview-of = This is how it looks
settings-email-reset = Back to the usual text
settings-email-saved = From now on, this mail has your text.
settings-email-is-usual = This mail has its usual text again.
settings-email-languages = Language of this mail

settings-factor-for = Who has to have a second factor
settings-factor-no-users = Nobody
settings-factor-no-users-hint = People decide themselves whether they add one.
settings-factor-administrators = Administrators
settings-factor-administrators-hint = Whoever administers the organisation, its people or its applications needs one.
settings-factor-roles = Everybody with a role
settings-factor-roles-hint = Everybody with a role needs one, also readers and managers of groups.
settings-factor-all-users = Everybody
settings-factor-all-users-hint = Everybody needs one from their next sign-in on. Running jobs go on.
settings-factor-groups = And the members of these groups
settings-factor-groups-now = The members of some groups need one.
settings-factor-shuts-out = No administrator has a second factor yet. Add one on your account page first.
settings-leaving = Leaving
settings-leaving-none = Accounts stay until somebody ends them.
settings-membership-now =
    { $days ->
        [one] New accounts end after 1 day.
       *[other] New accounts end after { $days } days.
    }
settings-unused-now =
    { $days ->
        [one] Whoever has not signed in for 1 day is warned and then suspended.
       *[other] Whoever has not signed in for { $days } days is warned and then suspended.
    }
settings-removal-now =
    { $days ->
        [one] Accounts that have ended are removed after 1 day.
       *[other] Accounts that have ended are removed after { $days } days.
    }
settings-membership-days = After how many days does a new account end?
settings-never = Leave it empty for never.
settings-grace-days = How many days do people work on after their end date?
settings-grace-days-hint = They are told by mail. Leave it empty to suspend them on the day itself.
settings-unused-days = After how many days without use is an account suspended?
settings-unused-days-hint = At least 30. A warning comes first. Leave it empty for never.
settings-unused-client-days = After how many days without use is an application suspended?
settings-removal-days = After how many days is an account removed that has ended?
settings-removal-days-hint = A mail announces it. Leave it empty for never.
settings-invalid-days = Please write a whole number of days that is possible here, or nothing.
settings-invalid-email = Please write an e-mail address.
settings-invalid-url = Please write the address of a page: it begins with https://

settings-aup = Rules of use
settings-aup-none = Nobody has to sign anything.
settings-aup-due = Everybody signs by { $day }.
settings-aup-look = As people see them
settings-aup-history = Earlier changes
settings-aup-text = What do the rules say?
settings-aup-url = Or where do they stand?
settings-aup-url-hint = The address of a page, in place of the text or beside it.
settings-aup-days = For how many days does a signature count?
settings-aup-days-hint = Leave it empty if it counts as long as the rules stay the same.
settings-aup-renewal = When do people sign?
settings-aup-usual = Within two weeks, if the text or the address is another one
settings-aup-stay = Not again: this only mends a slip
settings-aup-by = By a day that you choose
settings-aup-immediately = At once: nobody goes on without a signature
settings-aup-last-day = Last day to sign
settings-aup-last-day-hint = Only if you choose a day. For example 2027-01-31.
settings-aup-nothing = Please write the rules, or the address where they stand.
settings-aup-long = This text is too long, or has characters that don't show.
settings-aup-past = This day is over.
settings-aup-early = This is possible once your operator has finished an upgrade.
settings-aup-question = Ask everybody to sign?
settings-aup-asks = { $users } people are asked to sign by { $day }. Until then everything goes on as it is.
settings-aup-stops = { $users } people can't go on until they have signed.
settings-aup-shorter-question = Ask again for older signatures?
settings-aup-shorter = Signatures count for { $days } days from now on. Whoever signed longer ago is asked to sign again by { $day }.
settings-aup-shorter-submit = Ask again for older signatures
settings-aup-preview = This is what they will read:
settings-aup-submit = Ask everybody to sign
settings-aup-saved = The rules of use are saved.
settings-aup-remove = Remove the rules
settings-aup-remove-question = Remove the rules of use?
settings-aup-remove-text = Nobody has to sign them any more. If you write new ones later, everybody signs those.
settings-aup-removed = There are no rules of use now.

settings-signing-in = Signing in
settings-password-now = Passwords have at least { $length } characters.
settings-session-now = Whoever does nothing is signed out after { $duration }.
settings-clients = New applications
settings-clients-no-users = Only administrators add applications.
settings-clients-users = People who are signed in can add applications of their own.
settings-clients-anyone = Programs can register themselves.
settings-address = Address for applications
settings-voms = VOMS

# Email template names.
settings-template-forgotten-password = New password
settings-template-external-sign-in = The account has no password here
settings-template-password-changed = The password was changed
settings-template-factor-confirm = Confirm adding a second factor
settings-template-factors-changed = Second factors were changed
settings-template-new-browser = Sign-in from a new browser
settings-template-address-confirm = Confirm a new address
settings-template-address-changed = The address was changed
settings-template-account-created = There is an account for you
settings-template-account-suspended = An account was suspended
settings-template-account-restored = An account is no longer suspended
settings-template-account-kind = An account became a program's, or a person's
settings-template-client-status = An application was suspended, or works again
settings-template-registration-confirm = Confirm the address for an account
settings-template-registration-known = There is an account with this address already
settings-template-registration-approved = A request for an account was accepted
settings-template-registration-rejected = A request for an account was refused
settings-template-registration-similar = Is this account yours already?
settings-template-requests-waiting = Requests wait for a decision
settings-template-group-approved = Welcome to a group
settings-template-group-rejected = A request to join a group was refused
settings-template-group-requests-old = Requests to join groups have waited for days
settings-template-membership-ends = The time in a group ends soon
settings-template-memberships-end = The time of members in a group ends soon
settings-template-invitation = Invitation
settings-template-invitation-claimed = Somebody wants to use an invitation to another address
settings-template-invitation-allowed = An invitation to another address may be used
settings-template-aup-to-sign = Please sign the rules of use
settings-template-aup-signature-ends = A signature under the rules of use ends
settings-template-account-ends = An account ends soon
settings-template-account-in-grace = An account has ended and works for some more days
settings-template-account-unused = Nobody has used an account for long
settings-template-account-ended = An account has ended
settings-template-account-removed = An account was removed
settings-template-deletion-requested = Account deletion requested
settings-template-deletion-approved = Account deleted on request
settings-template-deletion-rejected = Deletion request rejected
settings-template-client-unused = Nobody has used an application for long
settings-template-client-ended = An application has ended
settings-template-ends-waiting = Many accounts or applications are about to end
settings-passwords = Passwords
settings-passwords-all-users-now = Everybody who has a password can sign in with it.
settings-passwords-administrators-now = Only administrators sign in with a password that is kept here.
settings-passwords-administrators = Passwords are for administrators only
settings-passwords-administrators-hint = Everybody else signs in at a provider, by a directory, with a passkey or a certificate.
settings-passwords-hidden = Hide the form for passwords
settings-passwords-hidden-hint = The sign-in page has a small link to it, below the providers' buttons.
settings-passwords-reset = Password reset by email
settings-passwords-reset-hint = Needs a mail server. Always on if a language for emails is set.
settings-template-subscription-off = A receiver of events was switched off
