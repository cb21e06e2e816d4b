# One-time links.
link-title-administrator = Welcome, administrator
link-title-password = Set your password
link-text = Choose a password for the account { $user } at { $organisation }. This link works once.
link-submit = Set password
