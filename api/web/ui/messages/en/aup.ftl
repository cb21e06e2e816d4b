# Pages for reading and signing the acceptable use policy (AUP).
aup-title = Acceptable use policy
aup-since = In force since { $day }.
aup-there = The policy is published at { $address }
aup-as-text = Read the policy as plain text
aup-signer = You are accepting this policy as { $user }.
aup-submit = I have read and accept the policy
aup-sign-in = Sign in to accept it
aup-changed = The policy changed while you were reading. Please read it again.
aup-due-now = Please read and accept the policy to continue.
aup-due-by = Please sign the acceptable use policy by { $day }. Nothing changes before then.
aup-signed = You signed on { $day }.
aup-signed-until = Your signature is valid until { $day }. You can renew it at any time.
aup-not-needed = A service account does not need to sign.
account-aup = Acceptable use policy
account-aup-read = Read the policy
account-done-aup = You have signed the acceptable use policy.
