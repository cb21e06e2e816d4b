# The rules of use: people read and sign them.
rules-title = Rules of use
rules-since = In force since { $day }.
rules-there = You find the rules at { $address }
rules-signer = You sign as { $user }.
rules-submit = I have read the rules and sign them
rules-sign-in = Sign in to sign them
rules-changed = The rules were changed while you were reading. Please read them again.
rules-due-now = Please read and sign the rules. Then you go on.
rules-due-by = Please sign by { $day }. Until then everything goes on as it is.
rules-signed = You signed on { $day }.
rules-signed-until = Your signature counts until { $day }. You can renew it at any time.
rules-not-needed = The account of a program needs no signature.
account-rules = Rules of use
account-rules-read = Read the rules
account-done-rules = You have signed the rules of use.
