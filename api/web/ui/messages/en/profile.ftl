# The form in which users edit their own profile.
profile-title = Your details
profile-text = { $organisation } lets you change these yourself. Applications that you use may show them.
profile-save = Save
profile-changed = Somebody else has changed this meanwhile, to “{ $value }”. What you have typed stands here: save it again, or correct it.
profile-again = Somebody else has changed your account meanwhile. Look through your details, and save them again.
profile-missing-title = One more thing
profile-missing-text = { $organisation } needs to know this of you. Then you go on.
profile-resume = Save and go on
account-profile = Change your details
account-done-profile = Your details are saved.
