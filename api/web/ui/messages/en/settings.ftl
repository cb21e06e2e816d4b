# Realm settings: appearance, registration, account lifecycle, AUP and email templates.
settings-title = Settings
settings-operator = Set by your operator
settings-card-organisation = Organisation
settings-card-email = Email
settings-preview = Preview
settings-saved = Saved: { $title }.

settings-name = Branding
settings-name-now = The name, logo and colour of “{ $name }” on pages and in emails.
settings-display-name = Organisation name
settings-display-name-hint = Shown on every page and in emails.
settings-accent = Accent colour
settings-accent-hint = For buttons and links, such as #1f4e86. It is darkened or lightened to keep text readable.
settings-invalid-colour = Enter a hexadecimal colour, such as #1f4e86.
settings-logo = Logo
settings-logo-file = Image file
settings-logo-hint = A PNG file of at most 64 KiB. A square image works best.
settings-logo-save = Upload logo
settings-logo-remove = Remove logo
settings-logo-none = Choose an image first.
settings-logo-large = The image is too large. The maximum is 64 KiB.
settings-logo-side = The image must be at most 2048 pixels wide and high.
settings-logo-invalid-png = This is not a PNG image. Convert it to PNG and try again.
settings-logo-truncated = The file is incomplete. Download or export the image again.
settings-logo-saved = Your logo is on every page now.
settings-logo-removed = The logo was removed.

settings-help = Help and privacy
settings-help-now = Users who need help are referred to { $to }.
settings-help-none = No support contact is set.
settings-support-email = Support email
settings-support-url = Support URL
settings-support-url-hint = Linked from every page. If empty, pages link to the support email.
settings-privacy-url = Privacy policy URL
settings-privacy-url-hint = Explains how personal data is used. Linked from every page.

settings-joining = Registration
settings-registration = How users get an account
settings-registration-off = By invitation
settings-registration-off-hint = Self-registration is off. You invite or add users.
settings-registration-approval = With approval
settings-registration-approval-hint = Anyone can register, and each request needs approval.
settings-registration-open = Open registration
settings-registration-open-hint = Anyone who confirms an email address gets an account.
settings-requests-email = Notify about new requests
settings-requests-email-hint = An email address. If empty, the administrators are notified.
settings-registration-groups = Groups offered at registration
settings-registration-groups-hint = The managers of these groups can also approve requests.
settings-default-groups = Default groups for new users
settings-too-many-groups = Too many groups are selected. Remove some of them.
settings-no-groups = There is no group with one of these names.

settings-fields = Profile fields
settings-fields-now = Besides name and email address, users are asked for: { $fields }.
settings-fields-none = Users are asked for their name and email address.
settings-need-hidden = Hidden
settings-need-optional = Optional
settings-need-mandatory = Required
settings-nickname = Nickname
settings-notes = Reason for joining (only at registration)
settings-certificate = Certificate (only at registration)
settings-attribute = Add a custom field
settings-attribute-hint = An attribute name, such as orcid. The field starts as optional.
settings-invalid-attribute = This name is invalid or already in use.

settings-own = User-editable fields
settings-own-now = Users can edit: { $fields }.
settings-own-none = Users cannot edit their profile.
settings-own-name = Name
settings-own-picture = Picture
settings-own-language = Language
settings-own-gender = Gender

settings-emails = Email templates
settings-language = Notifications and language
settings-language-now = Emails are in { $language }, unless a user has chosen another language.
settings-language-none = Notifications about account changes are off until you choose a default language.
settings-email-language = Default email language
settings-email-language-hint = The language in a user's profile takes precedence.
settings-hold-emails = Hold reminders and notices
settings-hold-emails-hint = Password links, confirmations and invitations are still sent. Security notices that wait for more than a day are dropped. Suspensions and removals that are due happen without an email.
settings-emails-held = Reminders and notices are on hold.
settings-no-language = None (notifications off)
settings-emails-change = Change language
settings-emails-texts = The subject and text of each email, in each language.
settings-emails-own = Customised
settings-email-text = Subject and text
settings-email-text-hint = The first line is the subject. An empty line follows, then the text.
settings-email-error = Line { $line }: { $what }
settings-email-values = Variables
settings-email-preview-of = Text with example values
settings-email-reset = Reset to default
settings-email-reset-question = Reset this template to its default?
settings-email-reset-text = Your text for this email and language is deleted. This can’t be undone.
settings-email-no-link = The text does not contain { $variable }. Without this link, recipients may be unable to continue.
settings-email-saved = The template was saved.
settings-email-is-usual = The template was reset to its default.
settings-email-languages = Template language
settings-mfa = Multi-factor authentication

settings-factor-for = Require MFA for
settings-factor-no-users = No one
settings-factor-no-users-hint = Users decide whether to add a second factor.
settings-factor-administrators = Administrators
settings-factor-administrators-hint = Required for those who administer the organisation, its users or its applications.
settings-factor-roles = Users with a role
settings-factor-roles-hint = Required for users with a role, including readers and group managers.
settings-factor-all-users = All users
settings-factor-all-users-hint = Required for all users from their next sign-in. Running jobs continue.
settings-factor-groups = Also require MFA in these groups
settings-factor-groups-now = Required for the members of some groups.
settings-trusted-days = Days to trust a device
settings-trusted-days-hint = Users can skip the second factor on a trusted device for up to 30 days. Leave empty to always ask. Lowering the number removes all trusted devices.
settings-factor-shuts-out = No administrator has a second factor yet. Add one on your account page first.
settings-leaving = Account lifecycle
settings-leaving-none = Accounts do not expire automatically.
settings-membership-now =
    { $days ->
        [one] New accounts expire after 1 day.
       *[other] New accounts expire after { $days } days.
    }
settings-unused-now =
    { $days ->
        [one] A user who has not signed in for 1 day is warned and then suspended.
       *[other] A user who has not signed in for { $days } days is warned and then suspended.
    }
settings-removal-now =
    { $days ->
        [one] Expired accounts are removed after 1 day.
       *[other] Expired accounts are removed after { $days } days.
    }
settings-membership-days = Days until a new account expires
settings-never = Leave it empty for never.
settings-grace-days = Grace period after expiry, in days
settings-grace-days-hint = Users are notified by email, if notifications are on. Leave it empty to suspend them immediately.
settings-unused-days = Days of inactivity until an account is suspended
settings-unused-days-hint = At least 30. A warning comes first, if notifications are on. Leave it empty for never.
settings-unused-client-days = Days of inactivity until an application is suspended
settings-removal-days = Days until an expired account is removed
settings-removal-days-hint = Users are notified by email, if notifications are on. Leave it empty for never.
settings-invalid-days = Enter a whole number of days within the allowed range, or leave the field empty.
settings-invalid-email = Enter an email address.
settings-invalid-url = Enter a URL that begins with https://

settings-aup = Acceptable use policy
settings-aup-none = No policy is published, so users have nothing to sign.
settings-aup-due = The deadline for signing is { $day }.
settings-aup-look = View as a user
settings-aup-history = View changes
settings-aup-text = Policy text
settings-aup-text-hint = Markdown: # heading, **bold**, - list item, [text](https://example.org). HTML and images are not rendered. The text can have up to 48 KiB.
settings-aup-no-preview = Enter a text and select Preview
settings-aup-truncated = The preview ends here. Users see the whole text.
settings-aup-conflict = Another administrator has changed the text in the meantime. Save again to replace their version.
settings-aup-url = Policy URL
settings-aup-url-hint = A page with the policy, instead of the text or in addition to it.
settings-aup-days = Signature validity, in days
settings-aup-days-hint = If empty, signatures are valid until the policy changes.
settings-aup-renewal = When users must sign
settings-aup-usual = Within two weeks, if the text or URL has changed
settings-aup-stay = Not again: this is a minor correction
settings-aup-by = By a date that you choose
settings-aup-immediately = Immediately, before they can continue
settings-aup-last-day = Last day to sign
settings-aup-last-day-hint = Used only if you choose a date above.
settings-aup-invalid-day = Choose the last day to sign.
settings-aup-nothing = Enter the policy's text or its URL.
settings-aup-invisible = The text contains invisible characters.
settings-aup-long = The text is longer than 48 KiB.
settings-aup-past = This date is in the past.
settings-aup-early = This is possible once your operator has finished an upgrade.
settings-aup-question = Ask all users to sign the policy?
settings-aup-asks =
    { $count ->
        [one] { $users } user is asked to sign by { $day }. Nothing changes before then.
       *[other] { $users } users are asked to sign by { $day }. Nothing changes before then.
    }
settings-aup-stops =
    { $count ->
        [one] { $users } user is blocked until they have signed.
       *[other] { $users } users are blocked until they have signed.
    }
settings-aup-shorter-question = Ask again for older signatures?
settings-aup-shorter = Signatures are now valid for { $days } days. Users with an older signature are asked to sign again by { $day }.
settings-aup-shorter-submit = Ask again for older signatures
settings-aup-preview = This is what they will read:
settings-aup-submit = Ask all users to sign
settings-aup-saved = The acceptable use policy was saved.
settings-aup-remove = Remove policy
settings-aup-remove-question = Remove the acceptable use policy?
settings-aup-remove-text = Without a policy, users have nothing to sign. If you publish one later, all users must sign it.
settings-aup-removed = The acceptable use policy was removed.

settings-signing-in = Authentication
settings-sessions = Sessions
settings-password-now = Passwords have at least { $length } characters.
settings-session-now = Users are signed out after { $duration } of inactivity.
settings-session-lifetime-now = Sessions expire after { $duration } at the latest.
settings-session-idle = Idle timeout
settings-session-idle-hint = For example 30m or 2 hours.
settings-session-lifetime = Maximum session lifetime
settings-session-lifetime-hint = At most 30 days. Applies to new sessions.
settings-invalid-duration = Enter a number with a unit, from 5 minutes to 30 days. The idle timeout cannot exceed the maximum lifetime.
settings-clients = Client registration
settings-clients-no-users = Only administrators add applications.
settings-clients-users = Signed-in users can add their own applications.
settings-clients-anyone = Applications can register themselves.
settings-address = Issuer URL
settings-password-length = Minimum length
settings-password-length-hint = 8 to 64 characters. Existing passwords keep working.
settings-invalid-length = Enter a number from 8 to 64.
settings-password-pattern = Password pattern
settings-password-pattern-hint = A regular expression for the whole password. For example, .*[0-9].* requires a digit.
settings-invalid-pattern = Enter a valid regular expression of at most 512 bytes, without lookaheads.

# Email template names.
settings-emails-security = Sign-in and security
settings-emails-accounts = Accounts
settings-emails-registration = Registration and invitations
settings-emails-groups = Group memberships
settings-emails-operations = Applications and operations
settings-template-test = Test email
settings-template-forgotten-password = Password reset
settings-template-external-sign-in = Password reset for an external account
settings-template-password-changed = Password changed
settings-template-factor-confirm = Confirm adding a second factor
settings-template-factors-changed = Second factors changed
settings-template-new-browser = Sign-in from a new browser
settings-template-address-confirm = Confirm a new email address
settings-template-address-changed = Email address changed
settings-template-account-created = Account created
settings-template-account-suspended = Account suspended
settings-template-account-restored = Account resumed
settings-template-account-kind = Account type changed
settings-template-client-status = Application suspended or resumed
settings-template-registration-confirm = Confirm a registration
settings-template-registration-known = Email address already registered
settings-template-registration-approved = Registration approved
settings-template-registration-rejected = Registration rejected
settings-template-registration-similar = Possible duplicate account
settings-template-requests-waiting = Pending requests
settings-template-group-approved = Group request approved
settings-template-group-rejected = Group request rejected
settings-template-group-requests-old = Reminder of group requests
settings-template-membership-ends = Membership expires soon
settings-template-memberships-end = Memberships expire soon (to managers)
settings-template-invitation = Invitation
settings-template-invitation-claimed = Invitation claimed by another user
settings-template-invitation-allowed = Claimed invitation approved
settings-template-aup-to-sign = Policy signature required
settings-template-aup-signature-ends = Policy signature expires
settings-template-account-ends = Account expires soon
settings-template-account-in-grace = Account in grace period
settings-template-account-unused = Account inactive
settings-template-account-ended = Account expired
settings-template-account-removed = Account removed
settings-template-deletion-requested = Account deletion requested
settings-template-deletion-approved = Account deleted on request
settings-template-deletion-rejected = Deletion request rejected
settings-template-client-unused = Application inactive
settings-template-client-ended = Inactive application suspended
settings-template-ends-waiting = Many expiries need approval
settings-passwords = Passwords
settings-passwords-administrators-now = Only administrators can sign in with a local password.
settings-passwords-administrators = Passwords are for administrators only
settings-passwords-administrators-hint = Other users sign in with an identity provider, a directory, a passkey or a certificate.
settings-passwords-hidden = Hide the password form
settings-passwords-hidden-hint = The sign-in page has a small link to it, below the providers' buttons.
settings-passwords-reset = Password reset by email
settings-passwords-reset-hint = Requires an SMTP server.
settings-reset-on = On
settings-reset-off = Off
settings-reset-with-language = Only if a default email language is set
settings-template-subscription-off = Webhook disabled
settings-federation = Federation metadata
settings-federation-none = No technical contact is published. Federations require one.
settings-federation-now = The technical contact is { $email }.
settings-operator-name = Operator
settings-operator-name-hint = The legal name of the organisation that operates this service.
settings-operator-url = Operator’s website
settings-service-description = Description of the service
settings-service-description-hint = One sentence in English. Users may see it when they sign in at their institution.
settings-information-url = Page about the service
settings-technical-contact = Technical contact
settings-contact-hint = All contacts are public. Use shared addresses, not personal ones.
settings-security-contact = Security contact
settings-administrative-contact = Administrative contact
settings-idp-categories = Entity categories as an identity provider
settings-idp-categories-hint = Separated by spaces: sirtfi, sirtfi2, research-and-scholarship, code-of-conduct, or URIs.
settings-user-view = Minutes for viewing as a user
settings-user-view-hint = Administrators can view a user’s own pages, read-only, for at most 60 minutes. 0 turns this off.
settings-template-account-viewed = Account viewed by an administrator
settings-template-certificate-changed = Certificate linked or unlinked
settings-template-certificate-requested = Certificate link requested
settings-template-certificate-decided = Certificate link request decided
settings-certificate-emails = Email users about their certificates
settings-certificate-emails-hint = Users get an email when a certificate is linked to their account or unlinked.
