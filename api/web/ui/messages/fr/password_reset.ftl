# Password reset by email.
forgotten-link = Mot de passe oublié ?
forgotten-title = Mot de passe oublié ?
forgotten-text = Indiquez votre compte. Vous recevrez par e-mail un lien pour choisir un nouveau mot de passe.
forgotten-submit = M’envoyer le lien
forgotten-expired = Ce formulaire avait expiré. Merci de l’envoyer de nouveau.
forgotten-sent-title = Consultez votre messagerie
forgotten-sent = Si ce compte existe, un message vient de partir vers son adresse e-mail. Le lien qu’il contient sert une seule fois, dans l’heure.
forgotten-none = Toujours rien après quelques minutes ? Regardez aussi dans les indésirables, puis adressez-vous à { $contact }.
forgotten-none-general = Toujours rien après quelques minutes ? Regardez aussi dans les indésirables, puis adressez-vous à un administrateur chez { $organisation }.
forgotten-again = Obtenir un nouveau lien
