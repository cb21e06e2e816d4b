# One-time links.
link-title-administrator = Votre compte d’administration
link-title-password = Choisissez votre mot de passe
link-text = Vous choisissez ici le mot de passe du compte { $user } chez { $organisation }. Ce lien ne sert qu’une fois.
link-submit = Enregistrer le mot de passe
