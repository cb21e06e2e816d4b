# The user's account page.
account-title = Your account
account-user-name = Username
account-name = Name
account-email = Email address
account-email-change = Change email address
account-email-text = We will send a link to the new address. Until you open it, your address remains { $address }.
account-email-first = We will send a link to the address. Open it to confirm the address.
account-email-new = New email address
account-email-submit = Send the link
account-email-sent = A link is on its way to { $address }. Open it within 24 hours.
account-email-same = This is already your email address.
account-email-too-many = Too many links were sent. Try again in an hour.
account-email-confirm-title = Use this email address?
account-email-confirm = Emails about your account will go to { $address }.
account-email-old = We will notify your old address, { $address }, of the change.
account-email-confirm-submit = Use this address
account-email-done = Your email address is now { $address }.
account-email-other = The link is for another account. You are signed in as { $user }: sign out, and open the link again.
account-email-taken = Another account has this email address, so yours was not changed.
account-since = Member since
account-until = Account expires on
account-authorities = Role
account-administrator = Administrator
account-reader = Reader: read-only access
account-auditor = Auditor: read-only access, including the audit log
account-user-administrator = User administrator
account-client-administrator = Client administrator
account-sign-out = Sign out

account-groups = Groups

account-identities = Linked accounts
account-identities-none = Link an account at another provider to sign in with it.
account-identity-linked = Linked account
account-identity-certificate = Certificate
account-identity-ssh-key = SSH key
account-identity-primary = Primary
account-identity-fingerprint = Fingerprint
account-identity-since = Added
account-identity-remove = Remove

account-key-add = Add an SSH key
account-key-text = An SSH key lets you connect to servers that use this account.
account-key-key = Your public key
account-key-hint = Paste the contents of your .pub file, such as id_ed25519.pub.
account-key-name = Name
account-key-name-hint = Such as “Laptop”.
account-key-none = This is not a public key. A public key is a line that begins with ssh- or ecdsa-.
account-key-private = This is your private key, which must stay secret. It was not stored. Paste the contents of the .pub file instead.
account-key-weak = This type of key is no longer secure. Generate a new one with: ssh-keygen -t ed25519
account-key-taken = This key cannot be added: it belongs, or belonged, to another account.
account-key-too-many = You have the maximum number of SSH keys. Remove one first.
account-key-added = The SSH key { $fingerprint } is added.
account-key-removed = The SSH key { $fingerprint } is removed.

account-login-remove-title = Remove this linked account?
account-login-remove-text = Your account at { $issuer } will no longer belong to your account here. Only an administrator can link it again.
account-login-removed = The linked account is removed.
account-login-last = You cannot remove this linked account, because it is the only way into your account. Set a password or add a passkey first.

account-sessions = Sessions
account-session-count =
    { $count ->
        [one] 1 active session
       *[other] { $count } active sessions
    }
account-session-this = This session
account-session-address = IP address
account-session-began = Signed in
account-session-seen = Last used
account-session-now = active now
account-session-active = active { $duration } ago
account-session-unknown = Unknown browser
account-session-end = Sign out
account-session-end-all = Sign out everywhere
account-session-end-all-text = Signs out every session, including this one, and revokes all your tokens.

account-password = Password
account-password-change = Change your password
account-password-none = Your account has no password. Ask { $contact } for a link to set one.
account-password-none-general = Your account has no password. Ask an administrator of { $organisation } for a link to set one.
account-password-current = Current password
account-password-new = New password
account-password-again = New password, again
account-password-submit = Change password
account-password-text = Changing your password signs you out everywhere and revokes all your tokens.

account-certificate-ended = This certificate has expired. Link the renewed one.
account-certificate-ends-soon = This certificate expires in { $duration }. Renew it, and sign in once with the new one.
account-certificate-link = Link the certificate of this browser
account-certificate-remove = Remove this certificate
account-certificate-last = You would be locked out: this certificate is the only way into your account. Set a password, add a passkey or link another certificate first.

account-data = Your data
account-data-text = A JSON file with everything that is stored about you.
account-data-download = Download

account-done-session = The session is signed out.
account-done-approval = Access removed.
account-done-certificate = The certificate is linked.
account-done-joined = You have joined.
account-done-merged = Your request has been applied to your account.
account-done-unlinked = The certificate is unlinked.
account-wrong-password = The current password is incorrect.

password-hint = At least { $minimum } characters. A sentence of several words is a good password.
password-need-current = Enter your current password.
password-need-new = Enter a new password.
password-need-again = Enter the new password a second time.
password-differ = The new passwords do not match.
password-short = The password is too short: it needs at least { $minimum } characters.
password-long = The password is too long.
password-character = The password contains a character that cannot be typed.
password-common = This password is too common. Choose another.
password-personal = The password is too close to your username or email address. Choose another.
password-temporary = Choose a password that differs from the temporary one.
password-pattern = The password does not follow the rules of { $organisation }.

account-text = Your personal details and the data stored about you.
account-security-text = How you sign in, and where you are signed in.
account-trusted-devices = Trusted devices
account-certificates = X.509 certificates
account-certificates-text = The certificates and SSH keys that identify you to services.
account-certificates-none = No certificates
account-certificates-ask = An administrator can link a certificate to your account.
account-keys = SSH keys
account-keys-none = No SSH keys

account-tokens-text = Refresh tokens let applications keep access while you are away.
account-tokens-none = No refresh tokens
account-tokens-none-text = A token appears here when you allow an application offline access.
account-tokens-exchanged = Tokens that a service obtained by token exchange are not listed. To revoke them, remove the service’s access:
account-tokens-scopes = Scopes
account-tokens-issued = Issued
account-tokens-expires = Expires
account-tokens-unused = Not yet
account-tokens-untracked = Not recorded
account-tokens-revoke = Revoke
account-tokens-revoke-title = Revoke this token?
account-tokens-revoke-text = { $name } can no longer use the token issued on { $time }. Its other refresh tokens keep working.
account-tokens-revoked = The token is revoked.
account-tokens-gone = This is not one of your active tokens.

account-deletion = Delete account
account-deletion-text = An administrator reviews the request. Until then, your account works as usual and you can cancel.
account-deletion-title = Request the deletion of your account?
account-deletion-effect = Deleting the account { $user } removes its profile and memberships, and revokes its sessions and tokens. A deletion cannot be undone.
account-deletion-submit = Request deletion
account-deletion-pending = You have requested the deletion of your account
account-deletion-cancel = Cancel request
account-deletion-cancelled = Your deletion request is cancelled.
account-deletion-rejected = Your deletion request was declined

deletions-tab = Account deletions
deletions-text = Users who have asked for their account to be deleted.
deletions-none = No pending deletion requests
deletions-none-text = Users request the deletion of their account on their profile page.
deletions-approve-title = Delete the account of { $name }?
deletions-from-source = This user comes from an identity source, which can create the account again. Remove the user there too.
deletions-approved = The account of { $name } is deleted.
deletions-reject = Reject
deletions-reject-title = Reject the request of { $name }?
deletions-reason = Reason, shown to the user
deletions-rejected = The request of { $name } is rejected.
deletions-gone = This request was cancelled or has already been decided.
deletions-last-administrator = The last administrator cannot be deleted. Add another administrator first.
