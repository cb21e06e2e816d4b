# Multi-factor authentication: verification, setup, passkeys, recovery codes and the account's list of factors.
factor-heading = Two-step verification
factor-title = Confirm that it is you
factor-text = The account { $user } has a second factor.
factor-code = Six-digit code from your authenticator app
factor-submit = Confirm
factor-code-wrong = This code is incorrect. Enter the one that the app shows now, and check your phone’s clock.
factor-code-used = This code has already been used. Wait for the next one.
factor-code-blocked = After too many wrong codes the app is blocked. Use a recovery code or a passkey, and change your password: someone may know it.
factor-lost = Lost your device?
factor-ask = No recovery code? Ask { $contact } to remove your second factors.
factor-ask-general = No recovery code? Ask an administrator of { $organisation } to remove your second factors.

factor-add = Add a second factor
factor-add-text = With a second factor, a stolen password is not enough to sign in as { $user }.
factor-required-text = To continue, the account { $user } needs a second factor.
factor-not-now = Not now
factor-added = The second factor is added.
factor-app = Authenticator app
factor-app-text = Scan the QR code with an authenticator app, and enter the code that it shows.
factor-app-replaces = The new app replaces your current one, which keeps working until you enter the new code.
factor-app-qr = QR code for an authenticator app
factor-app-key = Or type this key into the app:
factor-app-add = Add the app

factor-email-text = First we send a link to your email address, to be sure that the account is yours.
factor-email-send = Send the link
factor-email-sent = The link is on its way. Open it in this browser within ten minutes.
factor-email-too-many = Too many emails were requested. Try again in an hour.
factor-email-failed = No email can be sent to your address now. Try again later, or ask an administrator.
factor-email-elsewhere = This link works once, for ten minutes, and only in the browser in which you asked for it. Copy it there, or sign in here and ask for a new one.

factor-passkey = Passkey
factor-passkey-text = Use your phone, your computer or a security key. Passkeys protect you from phishing.
factor-passkey-label = Passkey name, such as “Laptop” (optional)
factor-passkey-alone = Use it to sign in without my password
factor-passkey-add = Add a passkey
factor-passkey-use = Use a passkey
factor-passkey-sign-in = Sign in with a passkey
factor-passkey-sign-in-text = Use a passkey that you have added to your account. Your device asks for your PIN, fingerprint or face.
factor-passkey-password = Sign in with a password
factor-passkey-unsupported = Passkeys need JavaScript and a browser that supports them.
factor-passkey-cancelled = The request was cancelled, or this device cannot find or create a suitable passkey. You can try again.
factor-passkey-expired = The page was open for too long. Please use your passkey again.
factor-passkey-rejected = This passkey is not recognised, or the account cannot be used.
factor-passkey-not-alone = This passkey works only as a second factor. Sign in with your password first.
factor-passkey-key = This device’s key type is not supported. Use another device or an authenticator app.
factor-passkey-known = You have added this passkey already.
factor-passkey-too-many = You have the maximum number of passkeys. Remove one first.
factor-passkey-bad-label = The name of the passkey is too long, or has characters that cannot be shown.

factor-trust-hint = Only on a device of your own. This has no effect if you use a recovery code.
factor-trust = { $days ->
    [one] Trust this browser for { $days } day
   *[other] Trust this browser for { $days } days
}

factor-offer-title = Sign in faster with a passkey
factor-offer-text = Your password is set, and you are signed in. Next time, your fingerprint, face or PIN can be enough.
factor-offer-effect = A passkey also turns on two-step verification: your password alone will no longer sign you in. Add one only on a device of your own.

trusted-title = Trusted devices
trusted-text = In these browsers you can sign in without your second factor. Some applications still ask for it.
trusted-none = No trusted devices
trusted-how = When you are asked for your second factor, you can choose to trust the browser.
trusted-off = Trusted devices are not available for your account.
trusted-current = This browser
trusted-added = Added on
trusted-expires = Expires on
trusted-remove = Remove
trusted-removal = All devices are removed when you change your password or second factors, or sign out everywhere.
trusted-removed = The device is no longer trusted.
trusted-unknown = This is not one of your trusted devices.

factor-recovery-title = Your recovery codes
factor-recovery-text = If you lose your device, you can use each of these codes once instead. Print them, or keep them in a password manager. They will not be shown again.
factor-recovery-saved = I have saved them
factor-recovery-download = Download
factor-add-repeated = That form has expired or was already submitted. Check your second factors below. If you have not saved your recovery codes, generate new ones.
factor-already-added-title = You have already added a second factor
factor-already-added-text = Submitting the form again changed nothing. Recovery codes are shown only once. If you have not saved yours, finish signing in and generate new ones under Security in your account.
factor-recovery-file = Recovery codes of { $user }, downloaded on { $day }. Each code works once.
factor-recovery-code = Recovery code
factor-recovery-submit = Use the recovery code
factor-recovery-wrong = This recovery code is incorrect or has already been used.
factor-recovery-left = { $count ->
    [one] { $count } recovery code is left.
   *[other] { $count } recovery codes are left.
}
factor-renew = Generate new recovery codes
factor-renew-title = Generate new recovery codes?
factor-renew-text = The codes that you have now will no longer work.
factor-renew-outdated = No new codes were generated, because that page was out of date. If you have just saved new codes, they still work. Otherwise, generate new ones.

factor-none = You have no second factor, so anyone who knows your password can sign in as you.
factor-alone = works without a password
factor-remove-title = Remove this second factor?
factor-remove-text = You will no longer be able to sign in with it. If it is your last one, your recovery codes are deleted too, and only your password protects your account.
factor-removed = The second factor is removed.
factor-last = Your account requires a second factor. Add another one before you remove this one.
factor-last-passkey = This passkey is your only way to sign in. Add another one before you remove it.
factor-again = You have signed in again. Please repeat your change.
