# The page for accepting an invitation.
invitation-title = Vous avez une invitation
invitation-from = { $inviter } vous invite à rejoindre { $organisation }.
invitation-text = On vous invite à rejoindre { $organisation }.
invitation-groups = Vous serez membre de :
invitation-accept = Rejoindre avec le compte { $user }
invitation-new-account = Si vous préférez un nouveau compte, déconnectez-vous d’abord : « Ce n’est pas vous ? » vous ramène ici.
invitation-other-address = L’invitation a été envoyée à { $address }, qui n’est pas une adresse de votre compte. La personne à l’origine de l’invitation doit d’abord donner son accord.
invitation-asked = Votre utilisation de l’invitation envoyée à { $address } doit être approuvée. Vous recevrez un message.
invitation-others-first = Un autre membre a demandé à utiliser cette invitation, envoyée à { $address }. Une fois la réponse donnée, vous pourrez aussi le demander.
invitation-member = Vous avez déjà un compte ici ?
invitation-submit = Rejoindre
invitation-known = Un compte existe déjà avec cette adresse. Connectez-vous avec ce compte pour accepter l’invitation.
invitation-linked = Aucun mot de passe n’est nécessaire. Connectez-vous avec le compte que vous venez d’utiliser.

# The page for sending invitations.
invite-title = Inviter quelqu’un
invite-text = La personne reçoit par e-mail un lien valable sept jours. Un nouveau compte ne demande aucun autre accord.
invite-name-hint = Pour la formule de salutation.
invite-join = Groupes à rejoindre
invite-groups = Autres groupes
invite-groups-hint = Noms complets, séparés par des virgules : cms, cms/analysis.
invite-language = Langue du message
invite-submit = Inviter
invite-no-users = Vous ne pouvez inviter personne : seuls les administrateurs le peuvent, ainsi que les responsables d’un groupe ouvert aux demandes.
invite-open = En attente de réponse
invite-none = Aucune invitation en cours.
invite-by = De la part de
invite-sent = Envoyée le
invite-ends = Fin du lien
invite-again = Renvoyer
invite-revoke = Retirer
invite-claims = En attente d’approbation
invite-claim = voudrait utiliser l’invitation envoyée à { $address }. Faut-il l’accepter ?
invite-allow = Oui, accepter
invite-reject = Non
invite-no-group = Aucun groupe ne s’appelle { $name }.
invite-too-many = Une invitation vaut pour { $count } groupes au plus.
invite-gone = Cette invitation, ou l’un de ses groupes, n’existe plus.
invite-email-unavailable = Aucun message ne peut partir pour le moment ; l’invitation n’a donc pas été envoyée. Signalez-le aux exploitants du service.
invite-done = L’invitation est partie.
invite-done-again = L’invitation est renvoyée. Le lien précédent ne fonctionne plus.
invite-done-revoked = L’invitation est retirée.
invite-done-allowed = Cette personne est maintenant membre. Un message la prévient.
invite-done-rejected = Cette personne n’entre pas. L’invitation reste valable pour son destinataire.

# Email delivery status.
email-failed = Le message n’est pas arrivé : { $answer }
email-late = Le message n’est pas encore arrivé ; un nouvel envoi sera tenté : { $answer }
email-in-doubt = On ne sait pas si le message est arrivé : { $answer }
email-dropped = Un exploitant a annulé le message avant son envoi.
invite-needs-other-approver = Un responsable du groupe parent ou un administrateur doit l’approuver.
