# Clients that have access to the user's account, and clients that the user registered.
own-applications-title = Vos applications
own-applications-count =
    { $count ->
        [0] Aucune application ne peut utiliser votre compte
        [one] { $count } application peut utiliser votre compte
       *[other] { $count } applications peuvent utiliser votre compte
    }
own-applications-since = Autorisée le
own-applications-until = Jusqu’au
own-applications-last-login = Dernière connexion :
own-applications-permissions = Autorisations
own-applications-no-access = Aucun accès durable
own-applications-delete-heading = Supprimer l’application
own-applications-once = Elle garde l’accès que vous lui avez accordé une fois. Elle vous redemandera la prochaine fois.
own-applications-preapproved = Votre organisation répond d’elle ; elle n’a donc pas eu à vous demander.
own-applications-more = Il y en a d’autres. Elles apparaîtront ici à mesure que vous retirez l’accès à celles-ci.
own-applications-revoke = Retirer l’accès
own-applications-revoke-name = Retirer l’accès à { $name }
own-applications-revoke-title = Retirer l’accès à { $name } ?
own-applications-revoke-now = { $name } ne pourra plus rien voir ni faire en votre nom.
own-applications-revoke-later = Si vous vous y connectez de nouveau, { $name } devra d’abord vous demander.
own-applications-revoke-preapproved = Si vous vous y connectez de nouveau, { $name } aura accès sans vous demander, car { $organisation } répond de l’application.
own-applications-revoked = { $name } n’a plus accès à votre compte.
own-applications-revoked-all = Cette application n’a plus accès à votre compte.

own-applications-own = Applications que vous gérez
own-applications-own-none = Si vous développez une application à laquelle on se connecte avec un compte d’ici, déclarez-la.
own-applications-new = Nouvelle application
own-applications-suspended = suspendue par un administrateur
own-applications-ends = sera supprimée le { $day } si personne ne l’utilise d’ici là
own-applications-create = Créer l’application
own-applications-create-after = La page suivante affiche son ID client et son secret.
own-applications-created = { $name } : tout est prêt
own-applications-created-before = Cette application a déjà été créée, et son secret a été affiché à ce moment-là. Si vous ne l’avez plus, créez-en un nouveau.
own-applications-form-used = Ce formulaire a déjà créé une application, qui a été supprimée ou a changé de propriétaire. Vous pouvez en ajouter une nouvelle.
own-applications-left-out = Seul un administrateur peut lui permettre de demander ceci : { $scopes }
own-applications-full = Vous gérez 100 applications, et c’est le maximum. Supprimez-en une qui ne sert plus.
own-applications-closed = Il n’est pas possible de déclarer des applications ici. Adressez-vous à un administrateur.

own-applications-try = Aperçu du jeton
own-applications-save = Enregistrer
own-applications-saved = Enregistré.
own-applications-credentials = Identifiants
own-applications-secret = Nouveau secret…
own-applications-secret-title = Un nouveau secret pour { $name } ?
own-applications-secret-text = Le secret actuel cessera aussitôt de fonctionner. Personne ne pourra se connecter à { $name } tant que l’application n’aura pas le nouveau.
own-applications-secret-submit = Créer un nouveau secret
own-applications-secret-created = Le nouveau secret pour { $name }
own-applications-delete = Supprimer
own-applications-delete-title = Supprimer { $name } ?
own-applications-delete-users =
    { $count ->
        [0] Personne ne l’utilise.
        [one] { $count } personne l’utilise et ne pourra plus s’y connecter.
       *[other] { $count } personnes l’utilisent et ne pourront plus s’y connecter.
    }
own-applications-delete-many = Plus de 1 000 personnes l’utilisent et ne pourront plus s’y connecter.
own-applications-delete-unknown = Les personnes qui l’utilisent ne pourront plus s’y connecter.
own-applications-delete-text = C’est définitif : si vous déclarez de nouveau { $name }, son identifiant sera différent.
own-applications-deleted = { $name } : application supprimée.
own-applications-gone = Cette application est supprimée.
