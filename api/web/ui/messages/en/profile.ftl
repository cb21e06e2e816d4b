# The form in which users edit their own profile.
profile-title = Your details
profile-text = { $organisation } lets you change these yourself. Applications that you use may show them.
profile-save = Save
profile-changed = Someone else has just changed this to “{ $value }”. Your entry is still here: save it again, or correct it.
profile-attribute-locked = A sign-in rule depends on this value, so only an administrator can change it.
profile-again = Someone else has just changed your account. Check your details, and save them again.
profile-missing-title = Complete your profile
profile-missing-text = { $organisation } needs these details before you continue.
profile-resume = Save and continue
account-profile = Change your details
account-done-profile = Your details are saved.
