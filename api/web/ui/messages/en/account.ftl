# The user's account page.
account-title = Your account
account-user-name = User name
account-name = Name
account-email = E-mail
account-email-change = Change your e-mail address
account-email-text = You get a link at the new address. Until you open it, { $address } counts.
account-email-first = You get a link at the address. It counts once you open it.
account-email-new = What is your new e-mail address?
account-email-submit = Send the link
account-email-sent = A link is on its way to { $address }. Open it within 24 hours.
account-email-same = This is your address already.
account-email-too-many = Too many links were sent. Try again in an hour.
account-email-confirm-title = Use this e-mail address?
account-email-confirm = Mails about your account will go to { $address }.
account-email-old = { $address } gets a last mail, which says that you have another address.
account-email-confirm-submit = Use this address
account-email-done = Your e-mail address is { $address } now.
account-email-other = The link is for another account. You are signed in as { $user }: sign out, and open the link again.
account-email-taken = Another account here has this e-mail address, so yours stays as it is.
account-since = Member since
account-until = Account ends
account-authorities = Role
account-administrator = Administrator
account-reader = Reader: may see everything here, and change nothing
account-auditor = Auditor: may see everything here and what happened, and change nothing
account-user-administrator = Administrator of people and groups
account-client-administrator = Administrator of applications
account-sign-out = Sign out

account-groups = Groups

account-identities = Certificates, keys and linked logins
account-identities-none = No other login, certificate or SSH key belongs to your account.
account-identity-linked = Linked login
account-identity-certificate = Certificate
account-identity-ssh-key = SSH key
account-identity-primary = Primary
account-identity-fingerprint = Fingerprint
account-identity-since = Added
account-identity-remove = Remove

account-key-add = Add an SSH key
account-key-text = Computers that know your account here let you in by it.
account-key-key = Your public key
account-key-hint = The line in the file whose name ends in .pub, such as id_ed25519.pub.
account-key-name = What is it called?
account-key-name-hint = Such as “Laptop”.
account-key-none = This is no public key. One is a line that begins with ssh- or ecdsa-.
account-key-private = This is your private key, which nobody else may have. It was not stored. Paste the one from the file whose name ends in .pub.
account-key-weak = Keys of this kind are not safe any more. Make a new one with: ssh-keygen -t ed25519
account-key-taken = This key cannot be added: it belongs, or belonged, to another account.
account-key-too-many = Your account has as many keys as it can have. Remove one first.
account-key-added = The SSH key { $fingerprint } is added.
account-key-removed = The SSH key { $fingerprint } is removed.

account-login-remove-title = Remove this linked login?
account-login-remove-text = Your account at { $issuer } will no longer belong to your account here. Only an administrator can link it again.
account-login-removed = The linked login is removed.
account-login-last = You could not sign in any more: this login is the only way into your account. Set a password first.

account-sessions = Sessions
account-session-count =
    { $count ->
        [one] You are signed in at one place.
       *[other] You are signed in at { $count } places.
    }
account-session-this = This session
account-session-address = Address
account-session-began = Signed in
account-session-seen = Last used
account-session-now = active now
account-session-active = active { $duration } ago
account-session-unknown = An unknown program
account-session-end = End
account-session-end-all = Sign out everywhere
account-session-end-all-text = Ends every session, this one too, and every token that applications hold in your name.

account-password = Password
account-password-change = Change your password
account-password-none = Your account has no password. Ask { $contact } for a link to set one.
account-password-none-general = Your account has no password. Ask an administrator of { $organisation } for a link to set one.
account-password-current = Current password
account-password-new = New password
account-password-again = New password, again
account-password-submit = Change password
account-password-text = Changing it signs you out everywhere and ends every token that applications hold in your name.

account-certificate-ended = This certificate has expired. Link the renewed one.
account-certificate-ends-soon = This certificate ends in { $duration }. Renew it, and sign in once with the new one.
account-certificate-link = Link the certificate of this browser
account-certificate-last = You could not sign in any more: this certificate is the only way into your account. Set a password or link another certificate first.

account-data = Your data
account-data-text = Everything that is held of you here, as a file that programs can read (JSON). Ask an administrator if it is to be erased.
account-data-download = Download

account-done-session = The session is ended.
account-done-approval = The access is withdrawn.
account-done-certificate = The certificate is linked.
account-done-joined = You have joined.
account-done-merged = Your account has what you applied for.
account-done-unlinked = The certificate is unlinked.
account-wrong-password = The current password is not right.

password-hint = At least { $minimum } characters. A sentence of several words is a good password.
password-need-current = Enter your current password.
password-need-new = Enter a new password.
password-need-again = Enter the new password a second time.
password-differ = The two new passwords are not the same.
password-short = The password is too short: it needs at least { $minimum } characters.
password-long = The password is too long.
password-character = The password holds a character that cannot be typed.
password-common = This password is one of those that are tried first. Choose another.
password-personal = The password is too close to your user name or e-mail address. Choose another.
password-temporary = Choose another password than the temporary one.
password-pattern = The password does not follow the rules of { $organisation }.
