# The user list and bulk actions.
users-title = Utilisateurs
users-lead = Tous les comptes de cette organisation.
users-new = Ajouter un utilisateur
users-import = Importer
users-invite = Inviter des utilisateurs
users-cancel = Annuler
users-search = Nom, e-mail ou certificat
users-search-names = Nom ou nom d’utilisateur
users-filter = Catégories d’utilisateurs
users-only-expired = Expirés
users-only-all = Toutes
users-only-suspended = Suspendues
users-only-role = Rôles d’administration
users-only-ending = Expirent bientôt
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Aucun utilisateur
        [one] { $number } utilisateur
       *[other] { $number } utilisateurs
    }
users-count-many = Plus de { $number } utilisateurs
users-count-suspended = compte suspendu
users-count-role = avec un rôle d’administration
users-count-expired = compte expiré
users-count-ending = fin du compte d’ici deux semaines
users-count-search = avec « { $search } »
users-count-group = dans { $group }
users-order = Ordre
users-group-too-large = Ce groupe est trop grand pour un filtre. Sa propre page liste ses membres.
users-group-filter = Filtrer par groupe
users-by-name = Par nom de famille
users-by-expiry = Par date d’expiration
users-empty = Aucun utilisateur correspondant
users-empty-category = Les utilisateurs de la catégorie et du groupe choisis apparaîtront ici.
users-empty-hint = Essayez un texte plus court ou une autre catégorie.
users-method = Connexion par
users-last-sign-in = Dernière connexion
users-never = Jamais
users-status = État
users-status-active = Actif
users-status-suspended = Suspendu
users-status-expired = Expiré
users-status-expiring = Expire dans { $duration }
users-status-grace = Délai de grâce
users-status-unconfirmed = Non confirmé
users-status-delayed = Bloqué temporairement
users-status-aup = Charte non acceptée
users-status-action = Action requise
users-status-no-method = Non configuré
users-by-user-name = Par nom d’utilisateur
users-by-newest = Les plus récents d’abord

users-pick = Sélectionner { $name }
users-select = Sélectionner
users-actions = Actions
users-selected = Utilisateurs sélectionnés
users-all = Appliquer à tous les résultats : { $users }
users-suspend = Suspendre
users-resume = Réactiver
users-join = Ajouter à un groupe
users-leave = Retirer d’un groupe
users-end = Définir l’expiration

users-ask-suspend-one = Suspendre { $name } ?
users-ask-suspend =
    { $count ->
        [one] Suspendre { $number } utilisateur ?
       *[other] Suspendre { $number } utilisateurs ?
    }
users-ask-resume-one = Réactiver { $name } ?
users-ask-resume =
    { $count ->
        [one] Réactiver { $number } utilisateur ?
       *[other] Réactiver { $number } utilisateurs ?
    }
users-ask-join-one = À quel groupe ajouter { $name } ?
users-ask-join =
    { $count ->
        [one] À quel groupe ajouter { $number } utilisateur ?
       *[other] À quel groupe ajouter { $number } utilisateurs ?
    }
users-ask-leave-one = Retirer { $name } d’un groupe ?
users-ask-leave =
    { $count ->
        [one] Retirer { $number } utilisateur d’un groupe ?
       *[other] Retirer { $number } utilisateurs d’un groupe ?
    }
users-ask-end-one = Quel est le dernier jour pour { $name } ?
users-ask-end =
    { $count ->
        [one] Quel est le dernier jour pour { $number } utilisateur ?
       *[other] Quel est le dernier jour pour { $number } utilisateurs ?
    }
users-ask-these = Il s’agit de : { $names }.
users-ask-all = Cela concerne tous les résultats de la liste : { $users }.
users-ask-changed = La liste a changé depuis la question. Voici où elle en est.
users-ask-left = Le temps a manqué pour les autres.
users-ask-suspended-one = La connexion sera impossible jusqu’à la réactivation.
users-ask-suspended = Les sessions seront fermées, et la connexion sera impossible jusqu’à la réactivation. Les applications perdront leur accès.
users-ask-sessions =
    { $count ->
        [one] { $count } session sera fermée.
       *[other] { $count } sessions seront fermées.
    }
users-ask-applications =
    { $count ->
        [one] { $count } application perdra son accès.
       *[other] { $count } applications perdront leur accès.
    }
users-ask-resume-means = La connexion redevient possible. Ce qui a été fermé le reste.
users-ask-end-means = Après ce jour, la connexion ne sera plus possible.
users-group = Groupe
users-last-day = Dernier jour
users-last-day-hint = Laissez vide si le compte n’expire pas.
users-unknown-group = Aucun groupe ne porte ce nom. Choisissez l’un des résultats.
users-need-group = Choisissez un groupe.

users-done-suspend-one = { $name } : compte suspendu.
users-done-suspend =
    { $count ->
        [one] { $number } compte est suspendu.
       *[other] { $number } comptes sont suspendus.
    }
users-done-resume-one = { $name } peut de nouveau se connecter.
users-done-resume =
    { $count ->
        [one] { $number } utilisateur peut de nouveau se connecter.
       *[other] { $number } utilisateurs peuvent de nouveau se connecter.
    }
users-done-join-one = { $name } est dans le groupe.
users-done-join =
    { $count ->
        [one] { $number } utilisateur a rejoint le groupe.
       *[other] { $number } utilisateurs ont rejoint le groupe.
    }
users-done-leave-one = { $name } a quitté le groupe.
users-done-leave =
    { $count ->
        [one] { $number } utilisateur a quitté le groupe.
       *[other] { $number } utilisateurs ont quitté le groupe.
    }
users-done-end-one = { $name } : le dernier jour est modifié.
users-done-end =
    { $count ->
        [one] Le dernier jour est modifié pour { $number } utilisateur.
       *[other] Le dernier jour est modifié pour { $number } utilisateurs.
    }
users-was-so = C’était déjà le cas partout.
users-back = Tout est comme avant.
users-none-chosen = Aucun utilisateur n’est sélectionné.
users-none-to-suspend = Il n’y a ici personne que vous puissiez suspendre.
users-none-to-resume = Aucun compte n’est suspendu ici.
users-gone = Il n’y a plus personne ici.
users-not-allowed = { $name } : vous n’en avez pas le droit.
users-not-last = { $name } : l’organisation n’aurait plus d’administrateur.
users-not-many = { $name } : cela ferait trop de groupes.
users-not-gone = { $name } : n’existe plus.
users-not-possible = { $name } : ce n’est pas possible.
users-not-known = { $name } : on ne sait pas encore si cela a été fait.
users-not-now = { $name } : cela n’a pas fonctionné. Réessayez.
users-not-more = Et { $number } de plus.
users-not-back =
    { $count ->
        [one] Impossible de rétablir { $count } utilisateur.
       *[other] Impossible de rétablir { $count } utilisateurs.
    }

# The user detail page.
user-edit = Modifier le profil
user-facts = Détails
user-view-all = Tout afficher
user-suspended = Suspendu depuis le { $day }
user-ended = Expiré le { $day }
user-temporary-password = Le mot de passe est provisoire : il faudra en choisir un nouveau à la prochaine connexion.
user-has-to-sign = La charte d’utilisation doit être acceptée. D’ici là, aucun nouveau jeton n’est émis.
user-needs-factor = Cette personne devra ajouter un second facteur à sa prochaine connexion.
user-passkeys = { $count ->
    [one] { $count } clé d’accès
   *[other] { $count } clés d’accès
}
user-reset-factors = Réinitialiser la MFA
user-ask-reset-factors = Retirer tous les seconds facteurs de { $name } ?
user-means-reset-factors = Ses sessions sont fermées, et son mot de passe suffira ensuite pour entrer ou ajouter un nouveau facteur. Vérifiez que la demande vient bien de cette personne : rappelez-la.
user-done-reset-factors = Les seconds facteurs sont retirés.
user-incomplete = Des informations manquent ; elles seront demandées à la prochaine connexion.
user-folded = { $count } éléments
user-groups = Groupes
user-groups-none = Dans aucun groupe.
user-group-from = à partir du { $day }
user-group-until = jusqu’au { $day }
user-leave = Retirer du groupe { $group }
user-roles = Rôles d’administration
user-roles-none = Aucun rôle d’administration.
user-app-roles = Rôles applicatifs
user-app-roles-none = Aucun. Les rôles s’attribuent sur la page de chaque application.
user-role-reader = Lecture
user-role-reader-gives = Voit tout sauf le journal d’audit
user-role-auditor = Audit
user-role-auditor-gives = Voit tout, y compris le journal d’audit
user-role-user-administrator = Gestion des utilisateurs
user-role-user-administrator-gives = Gère les utilisateurs et les groupes
user-role-applications = Gestion des applications
user-role-applications-gives = Gère les applications
user-role-administrator = Administration
user-role-administrator-gives = A toutes les autorisations
user-role-managing = Responsable d’un groupe
user-role-manager-gives = Gère un groupe et ses sous-groupes
user-role-manager = Responsable du groupe { $group }
user-role-by = par le groupe { $group }
user-role-included = inclus dans { $role }
user-revoke-role = Retirer : { $role }
user-signing-in = Méthodes de connexion
user-password-forbidden = Interdit par la source d’identité
user-password-none = Non défini
user-password-set = Défini
user-password-directory = Vérifié par l’annuaire
user-email-link = Envoyer un lien
user-show-link = Afficher un lien
user-certificate-ended = expiré
user-unlink = Dissocier { $what }
user-sessions =
    { $count ->
        [one] { $count } session active
       *[other] { $count } sessions actives
    }
user-last-login = Dernière connexion le { $day }
user-applications = Applications
user-access-since = autorisée le { $day }
user-application-own = en est responsable
user-revoke-access = Retirer l’accès à { $application }
user-emails = E-mails envoyés
user-emails-none = Aucun e-mail récent.
user-attributes = Attributs
user-attribute-self-entered = Saisi par l’utilisateur, non confirmé
user-labels = Étiquettes
user-remove-note = Retirer { $name }
user-account = Compte
user-ends = Expire le { $day }
user-no-expiry = Sans date d’expiration
user-aup-signed = Acceptée le { $day }
user-aup-former = une version antérieure
user-aup-unsigned = Non acceptée
user-ask-again = Faire signer de nouveau
user-sign-for = Noter comme signée
user-danger = Zone de danger
user-suspend = Suspendre le compte
user-suspend-hint = Bloque la connexion et révoque tous les jetons. Vous pourrez réactiver le compte.
user-delete = Supprimer le compte
user-delete-button = Supprimer
user-delete-hint = Supprime définitivement le compte et ses appartenances.
user-erase = Effacer les données personnelles
user-erase-button = Effacer
user-erase-hint = Supprime le compte et retire aussi l’utilisateur du journal d’audit. C’est définitif.
user-more = Plus
user-give-role = Donner un rôle
user-add-certificate = Ajouter un certificat
user-add-key = Ajouter une clé SSH
user-add-login = Lier un compte externe
user-set-attribute = Définir un attribut
user-set-label = Définir une étiquette
user-history = Voir le journal d’audit

# Forms and confirmation prompts on the user detail page.
user-add = Ajouter
user-give = Donner
user-revoke = Retirer
user-unlink-it = Dissocier
user-ask-end-access = Déconnecter { $name } partout ?
user-ask-revoke = { $name } : retirer l’accès de cette application au compte ?
user-ask-remove-device = Retirer un appareil de confiance de { $name } ?
user-ask-certificate = Un certificat pour { $name }
user-ask-key = Une clé SSH pour { $name }
user-ask-login = Une autre identité pour { $name }
user-ask-unlink = { $name } : dissocier cet élément du compte ?
user-ask-role = Quel rôle donner à { $name } ?
user-ask-revoke-role = Retirer ce rôle à { $name } ?
user-ask-sign-again = Demander à { $name } de signer de nouveau la charte d’utilisation ?
user-ask-sign-for = { $name } a signé la charte d’utilisation ailleurs ?
user-ask-attribute = Un attribut pour { $name }
user-ask-label = Une étiquette pour { $name }
user-ask-delete = { $name } : supprimer le compte ?
user-ask-erase = { $name } : effacer toutes les données connues ?
user-means-end-access = Les applications perdent aussi leur accès. Le mot de passe reste.
user-means-revoke = L’application redemandera l’accès à la prochaine connexion.
user-trusted-until = Appareil de confiance jusqu’au { $day }
user-remove-device = Ne plus faire confiance à { $device }
user-means-remove-device = La prochaine connexion sur cet appareil exigera le second facteur. Les sessions qui y ont été ouvertes sans le second facteur sont fermées. Si l’appareil est perdu, déconnectez aussi la personne partout.
user-means-unlink = Il ne sera plus possible de se connecter par ce moyen.
user-means-revoke-manager = Les droits de ce rôle prennent fin immédiatement. Les sessions ne sont fermées que si le rôle est temporaire.
user-means-revoke-role = Toutes ses sessions seront fermées.
user-means-sign-again = D’ici là, le compte n’obtient rien de nouveau.
user-means-attribute = Les applications peuvent le voir.
user-means-delete = C’est définitif. Le journal d’audit continuera de mentionner le compte.
user-means-erase = C’est définitif. Noms, adresses et toutes les autres données conservées ici disparaissent, y compris du journal d’audit et des messages en attente. Le nom d’utilisateur ne sera attribué à personne d’autre.
user-loses-groups =
    { $count ->
        [one] { $count } groupe perd un membre.
       *[other] { $count } groupes perdent un membre.
    }
user-loses-identities =
    { $count ->
        [one] { $count } certificat, clé ou identité disparaît.
       *[other] { $count } certificats, clés et identités disparaissent.
    }
user-loses-own =
    { $count ->
        [one] { $count } application perd un responsable.
       *[other] { $count } applications perdent un responsable.
    }
user-certificate = Certificat
user-certificate-hint = Son texte, qui commence par -----BEGIN CERTIFICATE-----
user-names-hint = Sans le texte, ses deux noms suffisent.
user-key = Clé publique
user-key-hint = Une ligne, comme dans id_ed25519.pub
user-login-kind = Protocole
user-login-issuer = Émetteur
user-login-issuer-hint = L’adresse du fournisseur, ou son entity ID.
user-login-subject = Sujet
user-login-subject-hint = Le nom que le fournisseur donne à cette personne.
user-role = Rôle
user-role-group = Groupe, pour un responsable
user-role-not-for-group = Ce rôle vaut pour toute l’organisation. Retirez le groupe ou choisissez le rôle de responsable de groupe.
user-role-until = Dernier jour
user-role-until-hint = Laissez vide pour un rôle permanent.
user-signed-on = Date de signature
user-signed-on-hint = Laissez vide pour aujourd’hui.
user-note-name = Nom
user-note-value = Valeur
user-label-hint = Par exemple site, ou avec un préfixe : example.org/site

# Results of actions on a user.
user-done-profile = Les informations sont enregistrées.
user-done-added = L’élément est maintenant associé au compte.
user-done-unlinked = L’élément est dissocié du compte.
user-done-role = Le rôle est donné.
user-done-role-revoked = Le rôle est retiré.
user-done-end-access = Toutes les sessions et tous les jetons ont pris fin.
user-done-ask-again = La charte d’utilisation est de nouveau à signer.
user-done-sign-for = La signature est notée.
user-done-note = C’est enregistré.
user-done-emailed = Un lien pour un nouveau mot de passe a été envoyé à { $address }.
user-done-delete = { $name } : compte supprimé.
user-done-erase = { $name } : données effacées. Les dernières traces disparaîtront dans quelques minutes.
user-not-taken = Un autre compte l’utilise déjà.
user-not-taken-saml = Un autre compte utilise déjà cet identifiant, peut-être écrit autrement, par exemple avec d’autres majuscules.
user-not-erased = Cet élément appartenait à quelqu’un dont les données ont été effacées. Un exploitant peut le rendre utilisable.
user-not-last = L’organisation n’aurait plus d’administrateur. Nommez-en d’abord un autre.
user-not-held = Ce rôle est donné sans limite de durée. Retirez-le avant de le donner pour un temps.
user-not-yet = Ce n’est pas encore possible : les serveurs de l’organisation sont en cours de mise à niveau.
user-not-active = Le compte est suspendu ou a pris fin ; aucun lien ne fonctionnerait.
user-not-emailed = Aucun message ne peut partir. Affichez plutôt un lien et transmettez-le.
user-not-ruled = Il n’y a pas de charte d’utilisation.
user-not-possible = Cette valeur ne convient pas ici. Merci de la vérifier.
user-name-taken = Ce nom d’utilisateur est déjà pris.
user-email-taken = Quelqu’un a déjà cette adresse.

user-link-title = Un lien pour { $name }
user-link-label = Lien de mot de passe
user-link-text = Quiconque l’ouvre choisit le mot de passe de ce compte. Il sert une seule fois, jusqu’au { $until }, et n’est affiché que maintenant.
user-link-done = Terminé

# The profile form.
user-details = Autres informations
user-shown-name = Nom affiché
user-language = Langue
user-external-id = ID externe
user-program = Compte de service

# The form for creating a user.
user-new-submit = Créer l’utilisateur
user-new-lead = L’utilisateur choisit son mot de passe grâce à un lien.
user-new-user-name-hint = Laissez vide pour le tirer de l’adresse.
user-new-need-user-name = L’adresse ne donne pas de nom d’utilisateur. Merci d’en choisir un.
user-new-link = Lien de mot de passe
user-new-email = Par e-mail
user-new-show = Vous le transmettez
user-new-show-hint = il s’affiche à l’étape suivante et reste valable une heure
user-new-created = Le compte est créé.
user-new-emailed = Le compte est créé. Le lien pour le mot de passe a été envoyé à { $address }.
user-new-not-emailed = Le compte est créé, mais aucun message n’a pu partir. Affichez plutôt un lien et transmettez-le.
