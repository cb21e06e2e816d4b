# The form in which users edit their own profile.
profile-title = Vos informations
profile-text = Vous pouvez modifier vous-même ces informations chez { $organisation }. Les applications que vous utilisez peuvent les afficher.
profile-save = Enregistrer
profile-changed = Entre-temps, quelqu’un d’autre a écrit « { $value } ». Votre saisie est affichée ici : enregistrez-la de nouveau, ou corrigez-la.
profile-attribute-locked = Une règle de connexion dépend de cette valeur. Seul un administrateur peut la modifier.
profile-again = Entre-temps, quelqu’un d’autre a modifié votre compte. Relisez vos informations, puis enregistrez-les de nouveau.
profile-missing-title = Encore une chose
profile-missing-text = { $organisation } a besoin de ces informations. Vous pourrez ensuite continuer.
profile-resume = Enregistrer et continuer
account-profile = Modifier vos informations
account-done-profile = Vos informations sont enregistrées.
