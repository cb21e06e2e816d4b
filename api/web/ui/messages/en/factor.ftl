# Multi-factor authentication: verification, setup, passkeys, recovery codes and the account's list of factors.
factor-heading = Two-step verification
factor-title = Confirm that it is you
factor-text = The account { $user } has a second factor.
factor-code = Six-digit code from your authenticator app
factor-submit = Confirm
factor-code-wrong = This code is not right. Enter the one that the app shows now, and check the clock of your phone.
factor-code-used = This code was used already. Wait for the next one.
factor-code-blocked = After too many wrong codes the app is blocked. Use a recovery code or a passkey, and change your password: somebody may know it.
factor-lost = Lost your device?
factor-ask = No recovery code? Ask { $contact } to remove your second factors.
factor-ask-general = No recovery code? Ask an administrator of { $organisation } to remove your second factors.

factor-add = Add a second factor
factor-add-text = With a second factor, a stolen password is not enough to sign in as { $user }.
factor-required-text = To go on, the account { $user } needs a second factor.
factor-not-now = Not now
factor-added = The second factor is added.
factor-app = Authenticator app
factor-app-text = Scan the picture with an authenticator app, and enter the code that it shows.
factor-app-replaces = The new app replaces the one that you have. Until you enter its code, the old one goes on working.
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
factor-passkey-text = Your phone, your computer or a security key. A false site cannot use it.
factor-passkey-label = Its name, such as “Laptop” (optional)
factor-passkey-alone = Sign in with it alone, without my password
factor-passkey-add = Add a passkey
factor-passkey-use = Use a passkey
factor-passkey-sign-in = Sign in with a passkey
factor-passkey-sign-in-text = With a passkey that you have added to your account. Your device asks for your PIN, finger or face.
factor-passkey-password = Sign in with a password
factor-passkey-unsupported = Passkeys need JavaScript, and a browser that knows them.
factor-passkey-cancelled = The passkey was cancelled, or this device has none that fits. You can try again.
factor-passkey-expired = The page was open for too long. Please use your passkey again.
factor-passkey-rejected = This passkey is not known here, or the account cannot be used.
factor-passkey-not-alone = This passkey is not enough by itself. Sign in with your password, and use it then.
factor-passkey-key = This device makes a kind of key that is not supported. Use another one, or an app.
factor-passkey-known = You have added this passkey already.
factor-passkey-too-many = You have as many passkeys as are possible. Remove one first.
factor-passkey-bad-label = The name of the passkey is too long, or has characters that cannot be shown.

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
factor-recovery-text = If you lose your device, each of these codes stands in for it once. Print them, or keep them in a password manager. They are shown only now.
factor-recovery-saved = I have saved them
factor-recovery-download = Download
factor-recovery-code = Recovery code
factor-recovery-submit = Use the recovery code
factor-recovery-wrong = This is none of your recovery codes, or it was used already.
factor-recovery-left = { $count ->
    [one] { $count } recovery code is left.
   *[other] { $count } recovery codes are left.
}
factor-renew = Make new recovery codes
factor-renew-title = Make new recovery codes?
factor-renew-text = The codes that you have now will no longer work.

factor-none = You have no second factor, so anyone who knows your password can sign in as you.
factor-alone = signs in alone
factor-remove-title = Remove this second factor?
factor-remove-text = You can no longer sign in with it. If it is your last one, your recovery codes go too, and your password alone opens your account.
factor-removed = The second factor is removed.
factor-last = You have to have a second factor. Add another one before you remove this one.
factor-last-passkey = This passkey is your only way to sign in. Add another one before you remove it.
factor-again = You have signed in again. Nothing is changed yet: you can do it now.
