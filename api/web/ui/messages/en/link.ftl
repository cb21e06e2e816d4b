# One-time links.
link-title-administrator = Welcome, administrator
link-title-password = Set your password
link-text = The account { $user } at { $organisation } gets its password here. This link works once.
link-submit = Set password
