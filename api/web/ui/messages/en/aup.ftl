# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Rules of use
aup-since = In force since { $day }.
aup-there = You find the rules at { $address }
aup-signer = You sign as { $user }.
aup-submit = I have read the rules and sign them
aup-sign-in = Sign in to sign them
aup-changed = The rules were changed while you were reading. Please read them again.
aup-due-now = Please read and sign the rules. Then you go on.
aup-due-by = Please sign by { $day }. Until then everything goes on as it is.
aup-signed = You signed on { $day }.
aup-signed-until = Your signature counts until { $day }. You can renew it at any time.
aup-not-needed = The account of a program needs no signature.
account-aup = Rules of use
account-aup-read = Read the rules
account-done-aup = You have signed the rules of use.
