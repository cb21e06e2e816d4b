# The group tree and the group detail page.
tree-title = Groupes
tree-below-title = Sous-groupes : { $group }
tree-all = Tous les groupes
tree-new = Nouveau groupe
tree-search = Rechercher un groupe
tree-top-count =
    { $count ->
        [one] { $number } groupe de premier niveau
       *[other] { $number } groupes de premier niveau
    }
tree-count =
    { $count ->
        [0] Il n’y a pas encore de groupe ici.
        [one] { $number } groupe
       *[other] { $number } groupes
    }
tree-found =
    { $count ->
        [0] Aucun groupe n’a ces mots dans son nom.
        [one] { $number } groupe a ces mots dans son nom.
       *[other] { $number } groupes ont ces mots dans leur nom.
    }
tree-group = Groupe
tree-further = Sous-groupes
tree-below =
    { $count ->
        [one] { $number } groupe
       *[other] { $number } groupes
    }
tree-below-one = sous { $group }
tree-new-title = Nouveau groupe
tree-new-submit = Créer le groupe
tree-new-done = Le groupe { $group } est créé. Vous pouvez maintenant y ajouter des personnes.

tree-unknown = Aucun groupe de ce nom n’est proposé.
tree-none-chosen = Aucun

group-page-add = Ajouter des membres
group-page-search = Rechercher un membre
group-page-filter = Quels membres
group-page-all = Tous
group-page-soon = Fin d’ici deux mois
group-page-members =
    { $count ->
        [0] Il n’y a encore personne dans ce groupe.
        [one] { $number } membre
       *[other] { $number } membres
    }
group-page-many =
    { $count ->
       *[other] Plus de { $number } membres
    }
group-page-found =
    { $count ->
        [0] Aucun membre trouvé.
        [one] { $number } membre trouvé.
       *[other] { $number } membres trouvés.
    }
group-page-found-more = Tous les membres n’ont pas été examinés. La page suivante en contient peut-être d’autres.
group-page-from = À partir du
group-page-waiting =
    { $count ->
        [one] { $number } personne veut rejoindre le groupe
       *[other] { $number } personnes veulent rejoindre le groupe
    }
group-page-decide = Examiner les demandes

group-page-end-title = Définir une expiration…
group-page-end = Enregistrer l’expiration
group-page-remove = Retirer du groupe { $group }
group-page-no-users = Vous n’avez sélectionné personne ; rien n’a changé.
group-page-remove-title =
    { $count ->
        [one] Retirer { $number } personne du groupe ?
       *[other] Retirer { $number } personnes du groupe ?
    }
group-page-remove-below =
    { $count ->
        [0] Les comptes restent. Il y a trop de personnes pour pouvoir annuler ensuite.
        [one] Le retrait vaut aussi pour { $number } sous-groupe. Les comptes restent. Il y a trop de personnes pour pouvoir annuler ensuite.
       *[other] Le retrait vaut aussi pour { $number } sous-groupes. Les comptes restent. Il y a trop de personnes pour pouvoir annuler ensuite.
    }
group-page-removed = { $name } n’est plus dans { $group }.
group-page-was-out = { $name } n’était déjà plus dans { $group }.
group-page-ends = { $name } a un nouveau dernier jour dans { $group }.
group-page-was-ending = { $name } avait déjà ce dernier jour dans { $group }.
group-page-endless = { $name } reste dans { $group } sans date de fin.
group-page-was-endless = { $name } n’avait pas de date de fin dans { $group }.
group-page-added = { $name } est maintenant dans { $group }.
group-page-was-in = { $name } était déjà dans { $group }.
group-page-back = Tout est comme avant.
group-page-not-back =
    { $count ->
        [1] L’adhésion d’une personne n’a pas pu être rétablie : quelque chose a changé depuis.
       *[other] Les adhésions de { $number } personnes n’ont pas pu être rétablies : quelque chose a changé depuis.
    }
group-page-not-gone = { $name } a quitté le groupe entre-temps.
group-page-not-above = { $name } n’est pas encore dans le groupe parent. Adressez-vous aux responsables de ce groupe.
group-page-not-longer = { $name } ne peut pas rester plus longtemps que dans le groupe parent, où le dernier jour vient plus tôt.
group-page-not-over = { $name } : ce jour est passé, ou l’adhésion au groupe parent prend fin avant.
group-page-not-many = { $name } est dans trop de groupes.
group-page-not-outranked = { $name } : ce groupe donne des droits ; seul un administrateur peut en changer les membres. Personne ne peut prolonger ses propres droits.

group-page-add-title = Ajouter des membres à { $group }
group-page-add-above = Ces personnes entrent aussi dans { $group }, si elles n’y sont pas encore.
group-page-add-who = Utilisateurs à ajouter
group-page-add-hint = Noms d’utilisateur ou adresses e-mail, un par ligne, ou copiés d’un e-mail ou d’un tableur.
group-page-add-submit = Ajouter
group-page-add-no-users = Indiquez qui ajouter.
group-page-add-many = On peut ajouter { $count } personnes au plus à la fois.
group-page-add-unknown = Personne ne porte ce nom ici : { $names }
tree-empty = Aucun groupe
tree-empty-text = Les groupes donnent à leurs membres des rôles et l’accès aux applications.
group-page-member-list = Membres
group-page-membership = Adhésion
group-page-empty = Aucun membre
group-page-no-expiry = Sans expiration
group-page-selected = Membres sélectionnés
group-page-add-list = Ou collez une liste
group-page-add-invite-hint = Noms d’utilisateur ou adresses e-mail, un par ligne. Les adresses sans compte sont invitées.
group-page-invite = Inviter
group-page-invite-title = Inviter de nouveaux utilisateurs dans { $group } ?
group-page-invite-text = Ces adresses n’ont pas de compte et recevront une invitation : { $addresses }
group-page-invite-known = Utilisateurs existants ajoutés immédiatement : { $count }
group-page-invite-submit = Ajouter et inviter
group-page-invite-no-expiry = Une invitation ne peut pas fixer d’expiration. Retirez la date ou les adresses sans compte : { $addresses }
group-page-manager-choose = Sélectionnez un utilisateur parmi les résultats.
group-page-no-managers = Ce groupe n’a pas de responsable propre.
group-page-no-subgroups = Ce groupe n’a pas de sous-groupe.
group-page-parent-hint = Laissez vide pour un groupe de premier niveau.
group-page-danger = Zone de danger
group-page-delete-hint = Avant la suppression, vous voyez où le groupe est utilisé. Ses membres gardent leur compte.
group-page-subject = De qui s’agit-il : « { $text } » ?

group-page-managers = Responsables
group-page-all-members = tous les membres du groupe { $group }
group-page-manager-title = Ajouter un responsable à { $group }
group-page-manager-text = Les responsables décident qui est dans ce groupe et dans tous ses sous-groupes.
group-page-manager-who = Utilisateur
group-page-manager-submit = Ajouter un responsable
group-page-manager-remove = Retirer
group-page-manager-added = { $name } gère maintenant le groupe.
group-page-manager-removed = { $name } ne gère plus le groupe.
group-page-manager-is = { $name } gère déjà le groupe.
group-page-manager-is-not = { $name } ne gérait plus le groupe, ou le gère par l’intermédiaire d’un autre groupe.
group-page-manager-gone = { $name } : quelque chose a changé entre-temps ; rien n’a été fait.
group-page-manager-many = Le groupe a atteint le nombre maximal de responsables. Retirez-en d’abord un.

group-page-all-below =
    { $count ->
       *[other] Les { $number } sous-groupes
    }
group-page-more = Plus
group-page-full-name = Nom complet
group-page-name = Nom
group-page-name-hint = Sans les noms des groupes parents.
group-page-description = Description
group-page-change = Modifier le groupe
group-page-change-description = Modifier la description
group-page-change-title = Modifier { $group }
group-page-save = Enregistrer
group-page-saved = Enregistré.
group-page-name-taken = Un groupe porte déjà ce nom.
group-page-name-long = Le nom complet serait trop long, ou il y aurait trop de niveaux de groupes.
group-page-name-below = Ce groupe a trop de sous-groupes pour un nom plus long.
group-page-invalid-name = Ce nom n’est pas possible. Il ne doit ni contenir de barre oblique, ni commencer par un point.
group-page-invalid-description = La description est trop longue, ou contient des caractères impossibles à afficher.
group-page-new-below = Nouveau sous-groupe
group-page-labels = Étiquettes
group-page-labels-change = Modifier les étiquettes
group-page-labels-title = Étiquettes : { $group }
group-page-labels-text = Elles sont lues par des programmes. Avec wlcg.optional-group, le claim wlcg.groups ne contient le groupe que sur demande.
group-page-labels-hint = Une par ligne, par exemple example.org/site=Bonn
group-page-invalid-label = L’une d’elles n’est pas une étiquette possible, ou figure deux fois.

group-page-parent = Groupe parent
group-page-move = Déplacer
group-page-move-title = Déplacer { $group }
group-page-move-text = Tous ses sous-groupes le suivent. Les applications le connaîtront sous son nouveau nom complet.
group-page-move-is = Le groupe était déjà à cet endroit.
group-page-move-sure = Déplacer { $group } ?
group-page-move-joins =
    { $count ->
        [1] Son unique membre entre aussi dans { $group } et reste dans les groupes parents actuels.
       *[other] Ses { $count } membres entrent aussi dans { $group } et restent dans les groupes parents actuels.
    }
group-page-moved = Le groupe est déplacé.
group-page-move-cycle = Un groupe ne peut pas être son propre sous-groupe.
group-page-move-below = Ce groupe a trop de sous-groupes pour être déplacé d’un coup. Déplacez-les d’abord.
group-page-move-members = Ce groupe a trop de membres pour être déplacé d’un coup, ou l’un d’eux ne peut pas être dans le groupe parent.

group-page-delete = Supprimer { $group }
group-page-delete-title = Supprimer { $group } ?
group-page-delete-effect = Le groupe et ses adhésions sont supprimés. C’est définitif.
group-page-delete-links = Ces liens d’invitation cesseront de fonctionner : { $list }.
group-page-delete-members =
    { $count ->
        [0] Il n’y a personne dans ce groupe.
        [one] Il contient { $number } personne. Son compte reste.
       *[other] Il contient { $number } personnes. Leurs comptes restent.
    }
group-page-delete-many =
    { $count ->
       *[other] Il contient plus de { $number } personnes. Leurs comptes restent.
    }
group-page-delete-below =
    { $count ->
        [one] { $number } sous-groupe sera aussi supprimé.
       *[other] { $number } sous-groupes seront aussi supprimés.
    }
group-page-delete-policies =
    { $count ->
        [one] { $number } règle d’accès pour ses membres n’aura plus d’effet.
       *[other] { $number } règles d’accès pour ses membres n’auront plus d’effet.
    }
group-page-delete-roles =
    { $count ->
        [one] Ses membres perdront { $number } rôle.
       *[other] Ses membres perdront { $number } rôles.
    }
group-page-delete-first =
    { $count ->
       *[other] Il a plus de { $number } sous-groupes. Supprimez-en ou déplacez-en d’abord une partie.
    }
group-page-deleted = { $group } : groupe supprimé.
group-page-not-deleted = Le groupe existe toujours : un sous-groupe a changé, ou seul un administrateur peut le supprimer.
referrers-reject = Suppression impossible tant que ces éléments y font référence : { $list }.
referrers-cascade = Sa suppression retire aussi : { $list }.
referrer-setting = paramètre { $name }
referrer-source = source d’identités { $name }
referrer-scope-policy = politique de scopes { $name }
referrer-exchange-policy = politique d’échange { $name }
referrer-cedar = politiques de { $name }
referrer-subscription = abonnement aux événements { $name }
referrer-organisation = l’organisation { $name }
referrer-vo = organisation virtuelle { $name }
referrer-custom-claim = claim personnalisé { $name }
referrer-client = entrée dans l’application { $name }
referrer-role = rôle « { $name } »
referrer-assignment = attribution du rôle « { $name } »
group-name-locked = Une organisation virtuelle ou une source d’identités trouve ce groupe par son nom. Il ne peut être ni renommé ni déplacé.
group-name-not-migrated = Ce groupe pourra être renommé ou déplacé une fois la mise à niveau terminée.
group-name-reserved = Un paramètre ou une politique fait référence à un groupe manquant de ce nom. Choisissez un autre nom ou contactez un administrateur.
group-name-in-policy = La politique d’une application nomme ce groupe ou un sous-groupe. Demandez à un administrateur de le renommer ou de le déplacer.
group-name-is-id = Ce nom est l’identifiant d’un autre groupe. Choisissez un autre nom.
referrer-sign-in-rule = règle de connexion { $name }
referrer-hook = hook { $name }
