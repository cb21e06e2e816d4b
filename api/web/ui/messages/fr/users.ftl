# Everybody, and what is done with several people.
people-title = Personnes
people-new = Ajouter une personne
people-search = Nom, nom d’utilisateur, adresse ou certificat
people-search-names = Nom ou nom d’utilisateur
people-filter = Quelles personnes
people-only-all = Toutes
people-only-suspended = Suspendues
people-only-role = Avec un rôle
people-only-ending = Fin prochaine
# Joined by commas: "12 people, suspended, with “vogt”".
people-count =
    { $count ->
        [0] Personne
        [one] { $number } personne
       *[other] { $number } personnes
    }
people-count-many = Plus de { $number } personnes
people-count-suspended = compte suspendu
people-count-role = avec un rôle
people-count-ending = fin du compte d’ici deux semaines
people-count-search = avec « { $search } »
people-order = Ordre
people-by-name = Par nom
people-by-user-name = Par nom d’utilisateur
people-by-newest = Les plus récentes d’abord
people-since = Membre depuis le
people-note-suspended = compte suspendu
people-note-ended = compte terminé le { $day }
people-note-ends = jusqu’au { $day }

people-choose = Sélectionner plusieurs personnes
people-choose-end = Retour à la liste
people-pick = Sélectionner { $name }
people-all = Tous les résultats : { $people }
people-suspend = Suspendre
people-let-in = Réactiver
people-join = Ajouter à un groupe
people-leave = Retirer d’un groupe
people-end = Fixer un dernier jour

people-ask-suspend-one = Suspendre { $name } ?
people-ask-suspend =
    { $count ->
        [one] Suspendre { $number } personne ?
       *[other] Suspendre { $number } personnes ?
    }
people-ask-let-in-one = Réactiver { $name } ?
people-ask-let-in =
    { $count ->
        [one] Réactiver { $number } personne ?
       *[other] Réactiver { $number } personnes ?
    }
people-ask-join-one = À quel groupe ajouter { $name } ?
people-ask-join =
    { $count ->
        [one] À quel groupe ajouter { $number } personne ?
       *[other] À quel groupe ajouter { $number } personnes ?
    }
people-ask-leave-one = Retirer { $name } d’un groupe ?
people-ask-leave =
    { $count ->
        [one] Retirer { $number } personne d’un groupe ?
       *[other] Retirer { $number } personnes d’un groupe ?
    }
people-ask-end-one = Quel est le dernier jour pour { $name } ?
people-ask-end =
    { $count ->
        [one] Quel est le dernier jour pour { $number } personne ?
       *[other] Quel est le dernier jour pour { $number } personnes ?
    }
people-ask-these = Il s’agit de : { $names }.
people-ask-all = Cela concerne tous les résultats de la liste : { $people }.
people-ask-changed = La liste a changé depuis la question. Voici où elle en est.
people-ask-left = Le temps a manqué pour les autres.
people-ask-suspended-one = La connexion sera impossible jusqu’à la réactivation.
people-ask-suspended = Ces personnes seront déconnectées et ne pourront plus se connecter jusqu’à la réactivation. Les applications perdront leur accès.
people-ask-sessions =
    { $count ->
        [one] { $count } session sera fermée.
       *[other] { $count } sessions seront fermées.
    }
people-ask-applications =
    { $count ->
        [one] { $count } application perdra son accès.
       *[other] { $count } applications perdront leur accès.
    }
people-ask-let-in-means = La connexion redevient possible. Ce qui a été fermé le reste.
people-ask-end-means = Après ce jour, la connexion ne sera plus possible.
people-group = Groupe
people-last-day = Dernier jour
people-last-day-hint = Au format 2027-01-31. Laissez vide s’il n’y en a pas.
people-need-group = Choisissez un groupe.

people-done-suspend-one = { $name } : compte suspendu.
people-done-suspend =
    { $count ->
        [one] { $number } compte est suspendu.
       *[other] { $number } comptes sont suspendus.
    }
people-done-let-in-one = { $name } peut de nouveau se connecter.
people-done-let-in =
    { $count ->
        [one] { $number } personne peut de nouveau se connecter.
       *[other] { $number } personnes peuvent de nouveau se connecter.
    }
people-done-join-one = { $name } est dans le groupe.
people-done-join =
    { $count ->
        [one] { $number } personne a rejoint le groupe.
       *[other] { $number } personnes ont rejoint le groupe.
    }
people-done-leave-one = { $name } a quitté le groupe.
people-done-leave =
    { $count ->
        [one] { $number } personne a quitté le groupe.
       *[other] { $number } personnes ont quitté le groupe.
    }
people-done-end-one = { $name } : le dernier jour est modifié.
people-done-end =
    { $count ->
        [one] Le dernier jour est modifié pour { $number } personne.
       *[other] Le dernier jour est modifié pour { $number } personnes.
    }
people-was-so = C’était déjà le cas partout.
people-back = Tout est comme avant.
people-none-chosen = Aucune personne sélectionnée ; rien n’a été fait.
people-none-to-suspend = Il n’y a ici personne que vous puissiez suspendre.
people-none-to-let-in = Aucun compte n’est suspendu ici.
people-gone = Il n’y a plus personne ici.
people-not-allowed = { $name } : vous n’en avez pas le droit.
people-not-last = { $name } : l’organisation n’aurait plus d’administrateur.
people-not-many = { $name } : cela ferait trop de groupes.
people-not-gone = { $name } : n’existe plus.
people-not-possible = { $name } : ce n’est pas possible.
people-not-known = { $name } : on ne sait pas encore si cela a été fait.
people-not-now = { $name } : cela n’a pas fonctionné. Réessayez.
people-not-more = Et { $number } de plus.
people-not-back =
    { $count ->
        [one] { $count } personne n’a pas pu être rétablie.
       *[other] { $count } personnes n’ont pas pu être rétablies.
    }

# A person's page.
person-edit = Modifier les informations
person-suspended = Compte suspendu depuis le { $day }.
person-ended = Le compte a pris fin le { $day }.
person-temporary-password = Le mot de passe est provisoire : il faudra en choisir un nouveau à la prochaine connexion.
person-has-to-sign = La charte d’utilisation sera à signer à la prochaine connexion.
person-needs-factor = Cette personne devra ajouter un second facteur à sa prochaine connexion.
person-passkeys = { $count ->
    [one] { $count } clé d’accès
   *[other] { $count } clés d’accès
}
person-reset-factors = Retirer tous les seconds facteurs
person-ask-reset-factors = Retirer tous les seconds facteurs de { $name } ?
person-means-reset-factors = Ses sessions sont fermées, et son mot de passe suffira ensuite pour entrer ou ajouter un nouveau facteur. Vérifiez que la demande vient bien de cette personne : rappelez-la.
person-done-reset-factors = Les seconds facteurs sont retirés.
person-incomplete = Des informations manquent ; elles seront demandées à la prochaine connexion.
person-folded = { $count } éléments
person-groups = Groupes
person-groups-none = Dans aucun groupe.
person-group-from = à partir du { $day }
person-group-until = jusqu’au { $day }
person-leave = Retirer du groupe { $group }
person-roles = Rôles
person-role-reader = Lecture
person-role-reader-gives = voit tout, ne modifie rien
person-role-auditor = Audit
person-role-auditor-gives = voit tout, historique compris
person-role-people = Administration des personnes
person-role-people-gives = gère les personnes et les groupes
person-role-applications = Administration des applications
person-role-applications-gives = gère les applications
person-role-administrator = Administration
person-role-administrator-gives = peut tout faire ici
person-role-managing = Responsable d’un groupe
person-role-manager-gives = gère le groupe et ses sous-groupes
person-role-manager = Responsable du groupe { $group }
person-role-by = par le groupe { $group }
person-withdraw-role = Retirer : { $role }
person-signing-in = Connexion
person-password-forbidden = aucun : connexion par un autre service
person-password-none = pas encore défini
person-mail-link = Envoyer un lien pour en choisir un nouveau
person-show-link = Afficher un lien à transmettre
person-certificate-ended = expiré
person-unlink = Dissocier { $what }
person-sessions =
    { $count ->
        [0] Aucune session ouverte
        [1] Une session ouverte
       *[other] { $count } sessions ouvertes
    }
person-last-login = dernière connexion le { $day }
person-applications = Applications
person-access-since = autorisée le { $day }
person-application-own = en est responsable
person-withdraw-access = Retirer l’accès à { $application }
person-attributes = Attributs
person-labels = Étiquettes
person-remove-note = Retirer { $name }
person-account = Compte
person-ends = Dernier jour : { $day }
person-rules-signed = Charte d’utilisation signée le { $day }
person-rules-former = une version antérieure
person-rules-unsigned = Charte d’utilisation non signée
person-ask-again = Faire signer de nouveau
person-sign-for = Noter comme signée
person-delete = Supprimer le compte
person-erase = Effacer toutes les données
person-more = Ajouter
person-more-hint = Rôles, certificats, clés, autres identités, attributs, étiquettes
person-give-role = Donner un rôle
person-add-certificate = Ajouter un certificat
person-add-key = Ajouter une clé SSH
person-add-login = Associer une autre identité
person-set-attribute = Définir un attribut
person-set-label = Définir une étiquette
person-history = Historique de ce compte

# Questions on it.
person-add = Ajouter
person-give = Donner
person-withdraw = Retirer
person-unlink-it = Dissocier
person-ask-end-access = Déconnecter { $name } partout ?
person-ask-withdraw = { $name } : retirer l’accès de cette application au compte ?
person-ask-certificate = Un certificat pour { $name }
person-ask-key = Une clé SSH pour { $name }
person-ask-login = Une autre identité pour { $name }
person-ask-unlink = { $name } : dissocier cet élément du compte ?
person-ask-role = Quel rôle donner à { $name } ?
person-ask-withdraw-role = Retirer ce rôle à { $name } ?
person-ask-sign-again = Demander à { $name } de signer de nouveau la charte d’utilisation ?
person-ask-sign-for = { $name } a signé la charte d’utilisation ailleurs ?
person-ask-attribute = Un attribut pour { $name }
person-ask-label = Une étiquette pour { $name }
person-ask-delete = { $name } : supprimer le compte ?
person-ask-erase = { $name } : effacer toutes les données connues ?
person-means-end-access = Les applications perdent aussi leur accès. Le mot de passe reste.
person-means-withdraw = L’application redemandera l’accès à la prochaine connexion.
person-means-unlink = Il ne sera plus possible de se connecter par ce moyen.
person-means-withdraw-role = Toutes ses sessions seront fermées.
person-means-sign-again = D’ici là, le compte n’obtient rien de nouveau.
person-means-attribute = Les applications peuvent le voir.
person-means-delete = C’est définitif. L’historique continuera de mentionner le compte.
person-means-erase = C’est définitif. Noms, adresses et toutes les autres données conservées ici disparaissent, y compris de l’historique et des messages en attente. Le nom d’utilisateur ne sera attribué à personne d’autre.
person-loses-groups =
    { $count ->
        [one] { $count } groupe perd un membre.
       *[other] { $count } groupes perdent un membre.
    }
person-loses-identities =
    { $count ->
        [one] { $count } certificat, clé ou identité disparaît.
       *[other] { $count } certificats, clés et identités disparaissent.
    }
person-loses-own =
    { $count ->
        [one] { $count } application perd un responsable.
       *[other] { $count } applications perdent un responsable.
    }
person-certificate = Certificat
person-certificate-hint = Son texte, qui commence par -----BEGIN CERTIFICATE-----
person-names-hint = Sans le texte, ses deux noms suffisent.
person-key = Clé publique
person-key-hint = Une ligne, comme dans id_ed25519.pub
person-login-kind = De quel type d’identité s’agit-il ?
person-login-issuer = Émetteur
person-login-issuer-hint = L’adresse du fournisseur, ou son entity ID.
person-login-subject = Sujet
person-login-subject-hint = Le nom que le fournisseur donne à cette personne.
person-role = Rôle
person-role-group = Groupe, pour un responsable
person-role-until = Dernier jour
person-role-until-hint = Au format 2027-01-31. Laissez vide si le rôle n’a pas de fin.
person-signed-on = Date de signature
person-signed-on-hint = Au format 2027-01-31. Laissez vide pour aujourd’hui.
person-note-name = Nom
person-note-value = Valeur
person-label-hint = Par exemple site, ou avec un préfixe : example.org/site

# What became of it.
person-done-profile = Les informations sont enregistrées.
person-done-added = L’élément est maintenant associé au compte.
person-done-unlinked = L’élément est dissocié du compte.
person-done-role = Le rôle est donné.
person-done-role-withdrawn = Le rôle est retiré.
person-done-end-access = Toutes les sessions et tous les jetons ont pris fin.
person-done-ask-again = La charte d’utilisation est de nouveau à signer.
person-done-sign-for = La signature est notée.
person-done-note = C’est enregistré.
person-done-mailed = Un lien pour un nouveau mot de passe a été envoyé à { $address }.
person-done-delete = { $name } : compte supprimé.
person-done-erase = { $name } : données effacées. Les dernières traces disparaîtront dans quelques minutes.
person-not-taken = Un autre compte l’utilise déjà.
person-not-erased = Cet élément appartenait à quelqu’un dont les données ont été effacées. Un exploitant peut le rendre utilisable.
person-not-last = L’organisation n’aurait plus d’administrateur. Nommez-en d’abord un autre.
person-not-held = Ce rôle est donné sans limite de durée. Retirez-le avant de le donner pour un temps.
person-not-yet = Ce n’est pas encore possible : les serveurs de l’organisation sont en cours de mise à niveau.
person-not-active = Le compte est suspendu ou a pris fin ; aucun lien ne fonctionnerait.
person-not-mailed = Aucun message ne peut partir. Affichez plutôt un lien et transmettez-le.
person-not-ruled = Il n’y a pas de charte d’utilisation.
person-not-possible = Cette valeur ne convient pas ici. Merci de la vérifier.
person-name-taken = Ce nom d’utilisateur est déjà pris.
person-email-taken = Quelqu’un a déjà cette adresse.

person-link-copy = Copier le lien
person-link-title = Un lien pour { $name }
person-link-words = Quiconque l’ouvre choisit le mot de passe de ce compte. Il sert une seule fois, jusqu’au { $until }, et n’est affiché que maintenant.
person-link-done = Terminé

# Their details.
person-details = Autres informations
person-shown-name = Nom affiché
person-language = Langue
person-external-id = Identifiant externe
person-program = C’est le compte d’un programme

# A new account.
person-new-submit = Créer le compte
person-new-user-name-hint = Laissez vide pour le tirer de l’adresse.
person-new-need-user-name = L’adresse ne donne pas de nom d’utilisateur. Merci d’en choisir un.
person-new-link = Comment transmettre le lien pour le premier mot de passe ?
person-new-mail = Par e-mail
person-new-show = Vous le transmettez
person-new-show-hint = il s’affiche à l’étape suivante et reste valable une heure
person-new-made = Le compte est créé.
person-new-mailed = Le compte est créé. Le lien pour le mot de passe a été envoyé à { $address }.
person-new-not-mailed = Le compte est créé, mais aucun message n’a pu partir. Affichez plutôt un lien et transmettez-le.
