# The sign-in and sign-out pages.
login-title = Se connecter
login-for = pour continuer vers { $client }
login-username = Nom d’utilisateur ou adresse e-mail
login-password = Mot de passe
login-submit = Se connecter
login-or-password = ou avec un mot de passe
login-or-provider = ou avec votre établissement
login-rejected = Le nom d’utilisateur ou le mot de passe est incorrect, ou ce compte ne peut pas être utilisé.
login-signed-out = Votre session est terminée.
login-password-set-step = Votre mot de passe est enregistré. Effectuez cette étape pour poursuivre la connexion.
login-restart = Retour à la connexion
login-password-set = Votre mot de passe est enregistré. Vous pouvez maintenant vous connecter.
login-again = Connectez-vous de nouveau avant de modifier vos moyens de connexion.
login-over = La connexion a pris trop de temps ou est terminée. Veuillez recommencer.
login-need-username = Saisissez votre nom d’utilisateur ou votre adresse e-mail.
login-need-password = Saisissez votre mot de passe.
login-forgot = Mot de passe oublié ? Demandez un lien à { $contact }.
login-forgot-general = Mot de passe oublié ? Demandez un lien à un administrateur chez { $organisation }.
login-no-account = Pas encore de compte ?
login-register = Demander un compte

login-choose-title = Choisissez votre propre mot de passe
login-choose-text = Le mot de passe du compte { $user } chez { $organisation } est provisoire. Choisissez-en un que personne d’autre ne connaît, puis continuez.

logout-title = Se déconnecter
logout-ask = Voulez-vous fermer votre session chez { $organisation } ?
logout-from = { $client } demande à vous déconnecter.
logout-redirect-rejected = Vous ne reviendrez pas à l’application, car son adresse de retour (post_logout_redirect_uri) a été refusée. Veuillez le signaler à ses responsables.
logout-submit = Se déconnecter
logout-stay = Garder la session ouverte
login-organisation = Continuer avec mon organisation
login-organisation-hint = Pour cela, saisissez seulement votre adresse e-mail.
login-no-organisation = Saisissez votre adresse e-mail dans une organisation reliée ici.
