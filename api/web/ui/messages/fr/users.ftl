# The user list and bulk actions.
users-title = Personnes
users-new = Ajouter une personne
users-search = Nom, nom d’utilisateur, adresse ou certificat
users-search-names = Nom ou nom d’utilisateur
users-filter = Quelles personnes
users-only-all = Toutes
users-only-suspended = Suspendues
users-only-role = Avec un rôle
users-only-ending = Fin prochaine
# Parts of the result summary, joined by commas: "12 people, suspended, with “vogt”".
users-count =
    { $count ->
        [0] Personne
        [one] { $number } personne
       *[other] { $number } personnes
    }
users-count-many = Plus de { $number } personnes
users-count-suspended = compte suspendu
users-count-role = avec un rôle
users-count-ending = fin du compte d’ici deux semaines
users-count-search = avec « { $search } »
users-order = Ordre
users-by-name = Par nom
users-by-user-name = Par nom d’utilisateur
users-by-newest = Les plus récentes d’abord
users-since = Membre depuis le
users-note-suspended = compte suspendu
users-note-ended = compte terminé le { $day }
users-note-ends = jusqu’au { $day }

users-choose = Sélectionner plusieurs personnes
users-choose-end = Retour à la liste
users-pick = Sélectionner { $name }
users-all = Tous les résultats : { $users }
users-suspend = Suspendre
users-resume = Réactiver
users-join = Ajouter à un groupe
users-leave = Retirer d’un groupe
users-end = Fixer un dernier jour

users-ask-suspend-one = Suspendre { $name } ?
users-ask-suspend =
    { $count ->
        [one] Suspendre { $number } personne ?
       *[other] Suspendre { $number } personnes ?
    }
users-ask-resume-one = Réactiver { $name } ?
users-ask-resume =
    { $count ->
        [one] Réactiver { $number } personne ?
       *[other] Réactiver { $number } personnes ?
    }
users-ask-join-one = À quel groupe ajouter { $name } ?
users-ask-join =
    { $count ->
        [one] À quel groupe ajouter { $number } personne ?
       *[other] À quel groupe ajouter { $number } personnes ?
    }
users-ask-leave-one = Retirer { $name } d’un groupe ?
users-ask-leave =
    { $count ->
        [one] Retirer { $number } personne d’un groupe ?
       *[other] Retirer { $number } personnes d’un groupe ?
    }
users-ask-end-one = Quel est le dernier jour pour { $name } ?
users-ask-end =
    { $count ->
        [one] Quel est le dernier jour pour { $number } personne ?
       *[other] Quel est le dernier jour pour { $number } personnes ?
    }
users-ask-these = Il s’agit de : { $names }.
users-ask-all = Cela concerne tous les résultats de la liste : { $users }.
users-ask-changed = La liste a changé depuis la question. Voici où elle en est.
users-ask-left = Le temps a manqué pour les autres.
users-ask-suspended-one = La connexion sera impossible jusqu’à la réactivation.
users-ask-suspended = Ces personnes seront déconnectées et ne pourront plus se connecter jusqu’à la réactivation. Les applications perdront leur accès.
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
users-last-day-hint = Au format 2027-01-31. Laissez vide s’il n’y en a pas.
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
        [one] { $number } personne peut de nouveau se connecter.
       *[other] { $number } personnes peuvent de nouveau se connecter.
    }
users-done-join-one = { $name } est dans le groupe.
users-done-join =
    { $count ->
        [one] { $number } personne a rejoint le groupe.
       *[other] { $number } personnes ont rejoint le groupe.
    }
users-done-leave-one = { $name } a quitté le groupe.
users-done-leave =
    { $count ->
        [one] { $number } personne a quitté le groupe.
       *[other] { $number } personnes ont quitté le groupe.
    }
users-done-end-one = { $name } : le dernier jour est modifié.
users-done-end =
    { $count ->
        [one] Le dernier jour est modifié pour { $number } personne.
       *[other] Le dernier jour est modifié pour { $number } personnes.
    }
users-was-so = C’était déjà le cas partout.
users-back = Tout est comme avant.
users-none-chosen = Aucune personne sélectionnée ; rien n’a été fait.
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
        [one] { $count } personne n’a pas pu être rétablie.
       *[other] { $count } personnes n’ont pas pu être rétablies.
    }

# The user detail page.
user-edit = Modifier les informations
user-suspended = Compte suspendu depuis le { $day }.
user-ended = Le compte a pris fin le { $day }.
user-temporary-password = Le mot de passe est provisoire : il faudra en choisir un nouveau à la prochaine connexion.
user-has-to-sign = La charte d’utilisation sera à signer à la prochaine connexion.
user-needs-factor = Cette personne devra ajouter un second facteur à sa prochaine connexion.
user-passkeys = { $count ->
    [one] { $count } clé d’accès
   *[other] { $count } clés d’accès
}
user-reset-factors = Retirer tous les seconds facteurs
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
user-roles = Rôles
user-role-reader = Lecture
user-role-reader-gives = voit tout, ne modifie rien
user-role-auditor = Audit
user-role-auditor-gives = voit tout, historique compris
user-role-user-administrator = Administration des personnes
user-role-user-administrator-gives = gère les personnes et les groupes
user-role-applications = Administration des applications
user-role-applications-gives = gère les applications
user-role-administrator = Administration
user-role-administrator-gives = peut tout faire ici
user-role-managing = Responsable d’un groupe
user-role-manager-gives = gère le groupe et ses sous-groupes
user-role-manager = Responsable du groupe { $group }
user-role-by = par le groupe { $group }
user-revoke-role = Retirer : { $role }
user-signing-in = Connexion
user-password-forbidden = aucun : connexion par un autre service
user-password-none = pas encore défini
user-email-link = Envoyer un lien pour en choisir un nouveau
user-show-link = Afficher un lien à transmettre
user-certificate-ended = expiré
user-unlink = Dissocier { $what }
user-sessions =
    { $count ->
        [0] Aucune session ouverte
        [1] Une session ouverte
       *[other] { $count } sessions ouvertes
    }
user-last-login = dernière connexion le { $day }
user-applications = Applications
user-access-since = autorisée le { $day }
user-application-own = en est responsable
user-revoke-access = Retirer l’accès à { $application }
user-attributes = Attributs
user-labels = Étiquettes
user-remove-note = Retirer { $name }
user-account = Compte
user-ends = Dernier jour : { $day }
user-aup-signed = Charte d’utilisation signée le { $day }
user-aup-former = une version antérieure
user-aup-unsigned = Charte d’utilisation non signée
user-ask-again = Faire signer de nouveau
user-sign-for = Noter comme signée
user-delete = Supprimer le compte
user-erase = Effacer toutes les données
user-more = Ajouter
user-more-hint = Rôles, certificats, clés, autres identités, attributs, étiquettes
user-give-role = Donner un rôle
user-add-certificate = Ajouter un certificat
user-add-key = Ajouter une clé SSH
user-add-login = Associer une autre identité
user-set-attribute = Définir un attribut
user-set-label = Définir une étiquette
user-history = Historique de ce compte

# Forms and confirmation prompts on the user detail page.
user-add = Ajouter
user-give = Donner
user-revoke = Retirer
user-unlink-it = Dissocier
user-ask-end-access = Déconnecter { $name } partout ?
user-ask-revoke = { $name } : retirer l’accès de cette application au compte ?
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
user-means-unlink = Il ne sera plus possible de se connecter par ce moyen.
user-means-revoke-role = Toutes ses sessions seront fermées.
user-means-sign-again = D’ici là, le compte n’obtient rien de nouveau.
user-means-attribute = Les applications peuvent le voir.
user-means-delete = C’est définitif. L’historique continuera de mentionner le compte.
user-means-erase = C’est définitif. Noms, adresses et toutes les autres données conservées ici disparaissent, y compris de l’historique et des messages en attente. Le nom d’utilisateur ne sera attribué à personne d’autre.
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
user-login-kind = De quel type d’identité s’agit-il ?
user-login-issuer = Émetteur
user-login-issuer-hint = L’adresse du fournisseur, ou son entity ID.
user-login-subject = Sujet
user-login-subject-hint = Le nom que le fournisseur donne à cette personne.
user-role = Rôle
user-role-group = Groupe, pour un responsable
user-role-until = Dernier jour
user-role-until-hint = Au format 2027-01-31. Laissez vide si le rôle n’a pas de fin.
user-signed-on = Date de signature
user-signed-on-hint = Au format 2027-01-31. Laissez vide pour aujourd’hui.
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

user-link-copy = Copier le lien
user-link-title = Un lien pour { $name }
user-link-text = Quiconque l’ouvre choisit le mot de passe de ce compte. Il sert une seule fois, jusqu’au { $until }, et n’est affiché que maintenant.
user-link-done = Terminé

# The profile form.
user-details = Autres informations
user-shown-name = Nom affiché
user-language = Langue
user-external-id = Identifiant externe
user-program = C’est le compte d’un programme

# The form for creating a user.
user-new-submit = Créer le compte
user-new-user-name-hint = Laissez vide pour le tirer de l’adresse.
user-new-need-user-name = L’adresse ne donne pas de nom d’utilisateur. Merci d’en choisir un.
user-new-link = Comment transmettre le lien pour le premier mot de passe ?
user-new-email = Par e-mail
user-new-show = Vous le transmettez
user-new-show-hint = il s’affiche à l’étape suivante et reste valable une heure
user-new-created = Le compte est créé.
user-new-emailed = Le compte est créé. Le lien pour le mot de passe a été envoyé à { $address }.
user-new-not-emailed = Le compte est créé, mais aucun message n’a pu partir. Affichez plutôt un lien et transmettez-le.
