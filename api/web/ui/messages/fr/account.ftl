# The user's account page.
account-title = Votre compte
account-user-name = Nom d’utilisateur
account-name = Nom
account-email = E-mail
account-email-change = Changer d’adresse e-mail
account-email-text = Vous recevrez un lien à la nouvelle adresse. Tant que vous ne l’avez pas ouvert, { $address } reste valable.
account-email-first = Vous recevrez un lien à cette adresse. Elle sera valable dès que vous l’ouvrirez.
account-email-new = Nouvelle adresse e-mail
account-email-submit = Envoyer le lien
account-email-sent = Un lien a été envoyé à { $address }. Ouvrez-le dans les 24 heures.
account-email-same = C’est déjà votre adresse.
account-email-too-many = Trop de liens ont été envoyés. Réessayez dans une heure.
account-email-confirm-title = Utiliser cette adresse e-mail ?
account-email-confirm = Les messages concernant votre compte seront envoyés à { $address }.
account-email-old = Un dernier message préviendra { $address } que vous avez changé d’adresse.
account-email-confirm-submit = Utiliser cette adresse
account-email-done = Votre adresse e-mail est maintenant { $address }.
account-email-other = Ce lien concerne un autre compte. Vous utilisez le compte { $user } : déconnectez-vous, puis ouvrez de nouveau le lien.
account-email-taken = Un autre compte utilise déjà cette adresse e-mail ; la vôtre reste donc inchangée.
account-since = Membre depuis le
account-until = Fin du compte
account-authorities = Rôle
account-administrator = Administration
account-reader = Lecture : voit tout ici et ne modifie rien
account-auditor = Audit : voit tout ici, historique compris, et ne modifie rien
account-user-administrator = Administration des utilisateurs
account-client-administrator = Administration des clients
account-sign-out = Se déconnecter

account-groups = Groupes

account-identities = Comptes liés
account-identities-none = Liez un compte d’un autre fournisseur pour vous connecter avec.
account-identity-linked = Compte lié
account-identity-certificate = Certificat
account-identity-ssh-key = Clé SSH
account-identity-primary = Par défaut
account-identity-fingerprint = Empreinte
account-identity-since = Date d’ajout
account-identity-remove = Retirer

account-key-add = Ajouter une clé SSH
account-key-text = Elle vous ouvre les machines qui connaissent votre compte.
account-key-key = Votre clé publique
account-key-hint = C’est la ligne contenue dans le fichier dont le nom finit par .pub, par exemple id_ed25519.pub.
account-key-name = Nom
account-key-name-hint = Par exemple « Portable ».
account-key-none = Ce n’est pas une clé publique. Elle tient sur une ligne qui commence par ssh- ou ecdsa-.
account-key-private = C’est votre clé privée : personne d’autre ne doit l’avoir. Elle n’a pas été enregistrée. Collez celle du fichier dont le nom finit par .pub.
account-key-weak = Les clés de ce type ne sont plus sûres. Créez-en une nouvelle avec : ssh-keygen -t ed25519
account-key-taken = Impossible d’ajouter cette clé : elle est, ou était, associée à un autre compte.
account-key-too-many = Votre compte a atteint le nombre maximal de clés. Retirez-en d’abord une.
account-key-added = La clé SSH { $fingerprint } est ajoutée.
account-key-removed = La clé SSH { $fingerprint } est retirée.

account-login-remove-title = Retirer ce compte lié ?
account-login-remove-text = Votre compte chez { $issuer } ne sera plus associé à votre compte ici. Seul un administrateur pourra l’associer de nouveau.
account-login-removed = Le compte lié est retiré.
account-login-last = Vous ne pourriez plus vous connecter : c’est le seul accès à votre compte. Choisissez d’abord un mot de passe.

account-sessions = Sessions
account-session-count =
    { $count ->
        [1] Vous avez une session ouverte.
       *[other] Vous avez { $count } sessions ouvertes.
    }
account-session-this = Cette session
account-session-address = Adresse IP
account-session-began = Ouverte le
account-session-seen = Dernière activité
account-session-now = active en ce moment
account-session-active = active il y a { $duration }
account-session-unknown = Navigateur inconnu
account-session-end = Déconnecter
account-session-end-all = Se déconnecter partout
account-session-end-all-text = Ferme toutes les sessions, celle-ci comprise, et annule tous les jetons que des applications détiennent en votre nom.

account-password = Mot de passe
account-password-change = Changer de mot de passe
account-password-none = Votre compte n’a pas de mot de passe. Demandez à { $contact } un lien pour en choisir un.
account-password-none-general = Votre compte n’a pas de mot de passe. Demandez à un administrateur chez { $organisation } un lien pour en choisir un.
account-password-current = Mot de passe actuel
account-password-new = Nouveau mot de passe
account-password-again = Nouveau mot de passe, une seconde fois
account-password-submit = Changer de mot de passe
account-password-text = Changer de mot de passe vous déconnecte partout et révoque tous vos jetons.

account-certificate-ended = Ce certificat a expiré. Associez celui qui le remplace.
account-certificate-ends-soon = Ce certificat expire dans { $duration }. Renouvelez-le, puis connectez-vous une fois avec le nouveau.
account-certificate-link = Associer le certificat de ce navigateur
account-certificate-remove = Retirer ce certificat
account-certificate-last = Vous ne pourriez plus vous connecter : ce certificat est le seul accès à votre compte. Choisissez d’abord un mot de passe ou associez un autre certificat.

account-data = Vos données
account-data-text = Un fichier JSON contenant toutes les données qui vous concernent.
account-data-download = Télécharger

account-done-session = La session est fermée.
account-done-approval = L’accès est retiré.
account-done-certificate = Le certificat est associé.
account-done-joined = Vous êtes maintenant membre.
account-done-merged = Votre compte a reçu ce que vous aviez demandé.
account-done-unlinked = Le certificat n’est plus associé.
account-wrong-password = Le mot de passe actuel est incorrect.

password-hint = Au moins { $minimum } caractères. Une phrase de plusieurs mots fait un bon mot de passe.
password-need-current = Saisissez votre mot de passe actuel.
password-need-new = Saisissez un nouveau mot de passe.
password-need-again = Saisissez le nouveau mot de passe une seconde fois.
password-differ = Les deux nouveaux mots de passe sont différents.
password-short = Le mot de passe est trop court : il faut au moins { $minimum } caractères.
password-long = Le mot de passe est trop long.
password-character = Le mot de passe contient un caractère impossible à saisir au clavier.
password-common = Ce mot de passe est l’un des premiers que l’on essaie. Choisissez-en un autre.
password-personal = Le mot de passe ressemble trop à votre nom d’utilisateur ou à votre adresse e-mail. Choisissez-en un autre.
password-temporary = Choisissez un mot de passe différent du mot de passe provisoire.
password-pattern = Le mot de passe ne respecte pas les règles en vigueur chez { $organisation }.

account-text = Vos informations personnelles et les données qui vous concernent.
account-security-text = Vos moyens de connexion et vos sessions ouvertes.
account-trusted-devices = Appareils de confiance
account-certificates = Certificats X.509
account-certificates-text = Les certificats et clés SSH qui vous identifient auprès des services.
account-certificates-none = Aucun certificat
account-certificates-ask = Un administrateur peut lier un certificat à votre compte.
account-keys = Clés SSH
account-keys-none = Aucune clé SSH

account-tokens-text = Les jetons d’actualisation permettent aux applications de garder l’accès en votre absence.
account-tokens-none = Aucun jeton d’actualisation
account-tokens-none-text = Un jeton apparaît ici quand vous accordez un accès hors ligne à une application.
account-tokens-exchanged = Les jetons qu’un service a obtenus par échange ne sont pas listés. Pour les révoquer, retirez l’accès du service :
account-tokens-scopes = Scopes
account-tokens-issued = Émission
account-tokens-expires = Expiration
account-tokens-unused = Pas encore
account-tokens-untracked = Non enregistrée
account-tokens-revoke = Révoquer
account-tokens-revoke-title = Révoquer ce jeton ?
account-tokens-revoke-text = { $name } ne pourra plus utiliser le jeton émis le { $time }. Ses autres jetons d’actualisation restent valides.
account-tokens-revoked = Le jeton est révoqué.
account-tokens-gone = Ce jeton ne fait pas partie de vos jetons actifs.

account-deletion = Supprimer le compte
account-deletion-text = Un administrateur examine la demande. D’ici là, votre compte fonctionne normalement et vous pouvez l’annuler.
account-deletion-title = Demander la suppression de votre compte ?
account-deletion-effect = La suppression du compte { $user } efface son profil et ses appartenances, et révoque ses sessions et ses jetons. Elle est définitive.
account-deletion-submit = Demander la suppression
account-deletion-pending = Vous avez demandé la suppression de votre compte
account-deletion-cancel = Annuler la demande
account-deletion-cancelled = Votre demande de suppression est annulée.
account-deletion-rejected = Votre demande de suppression a été refusée

deletions-tab = Suppressions de compte
deletions-text = Les utilisateurs qui ont demandé la suppression de leur compte.
deletions-none = Aucune demande de suppression en attente
deletions-none-text = Les utilisateurs demandent la suppression de leur compte depuis leur profil.
deletions-approve-title = Supprimer le compte de { $name } ?
deletions-from-source = Ce compte provient d’une source d’identités, qui peut le recréer. Supprimez-le aussi à la source.
deletions-approved = Le compte de { $name } est supprimé.
deletions-reject = Refuser
deletions-reject-title = Refuser la demande de { $name } ?
deletions-reason = Motif communiqué à l’utilisateur
deletions-rejected = La demande de { $name } est refusée.
deletions-gone = Cette demande a été annulée ou déjà traitée.
deletions-last-administrator = Le dernier administrateur ne peut pas être supprimé. Ajoutez-en d’abord un autre.
