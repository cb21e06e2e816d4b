# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-pages = Politiques
policy-tab-rules = Politiques de scopes
policy-tab-scopes = Scopes
policy-tab-exchange = Échange de jetons
policy-tab-explain = Vérifier un accès
policy-intro = Sans politique, personne n’obtient de scope. Une politique sur une personne l’emporte sur une politique sur ses groupes, et celle-ci sur une politique pour tout le monde. Si deux politiques pour les mêmes personnes se contredisent, celle qui interdit l’emporte.
policy-add = Ajouter une politique
policy-count =
    { $count ->
        [0] Aucune politique ne contient ces mots.
        [one] { $number } politique
       *[other] { $number } politiques
    }
policy-search = Utilisateur, groupe ou scope
policy-none = Il n’y a pas encore de politique : les applications apprennent qui est la personne, et rien d’autre.
policy-file = regles-acces

# Scope policy summaries. $what is a list of scopes.
policy-all-may = Tout le monde peut utiliser { $what }.
policy-all-may-any = Tout le monde peut utiliser tous les scopes.
policy-all-not = Personne ne peut utiliser { $what }.
policy-all-not-any = Personne ne peut utiliser de scope.
policy-group-may = Les membres du groupe { $name } peuvent utiliser { $what }.
policy-group-may-any = Les membres du groupe { $name } peuvent utiliser tous les scopes.
policy-group-not = Les membres du groupe { $name } ne peuvent pas utiliser { $what }.
policy-group-not-any = Les membres du groupe { $name } ne peuvent utiliser aucun scope.
policy-user-may = { $name } peut utiliser { $what }.
policy-user-may-any = { $name } peut utiliser tous les scopes.
policy-user-not = { $name } ne peut pas utiliser { $what }.
policy-user-not-any = { $name } ne peut utiliser aucun scope.
policy-gone-group = (supprimé)
policy-or = { $items } ou { $last }
policy-below = { $scope } sous { $path }
policy-any-path = { $scope } avec n’importe quel chemin
policy-like = les scopes conformes à { $pattern }
policy-more-scopes = { $number } autres

# The scope policy detail page and form.
policy-changed-on = Modifiée le { $day }
policy-new-title = Nouvelle politique de scopes
policy-rule = Effet
policy-rule-permit = Autoriser
policy-rule-deny = Refuser
policy-rule-deny-hint = L’emporte sur une politique qui autorise la même chose aux mêmes personnes.
policy-for = S’applique à
policy-for-all-users = Tous les utilisateurs
policy-for-group = Les membres d’un groupe
policy-for-user = Un utilisateur
policy-scopes = Scopes
policy-scopes-hint = Un par ligne, par exemple storage.read:/data. Laissez vide pour tous les scopes.
policy-ambiguous-scopes = Une virgule ou un point-virgule suit un chemin et pourrait en faire partie. Mettez chaque scope sur sa propre ligne. Un chemin qui en contient ne peut être ajouté que par l’API.
policy-matching = Correspondance
policy-matching-equal = Exactement comme écrits
policy-matching-path = Avec tout ce qui est en dessous
policy-matching-path-hint = storage.read:/data vaut aussi pour /data/raw.
policy-matching-pattern = Comme des motifs
policy-matching-pattern-hint = Des expressions régulières qui correspondent au scope entier.
policy-note = Note
policy-note-hint = Pour les personnes qui gèrent ces politiques : sa raison d’être.
policy-save = Enregistrer la politique
policy-delete = Supprimer la politique
policy-no-group = Ce groupe n’existe pas.
policy-no-user = Cette personne n’existe pas.
policy-no-application = Choisissez une application parmi les résultats pour « { $text } », ou saisissez son ID client.
policy-no-subject = Indiquez le groupe ou la personne.
policy-both = Cela ne correspond pas au choix sous « S’applique à ». Retirez-le ou modifiez ce choix.
policy-choose = Faites un choix.
policy-bad-scope = « { $scope } » n’est pas un scope possible.
policy-bad-path = « { $scope } » a besoin d’un chemin, comme dans storage.read:/data.
policy-bad-pattern = « { $scope } » n’est pas un motif, ou il est trop grand.
policy-scopes-needed = Indiquez les scopes : seul « exactement comme écrits » peut les désigner tous.
policy-too-many-scopes = Il y a trop de scopes pour une seule politique.
policy-bad-note = La note est trop longue, ou contient des caractères invisibles.
policy-same = Une autre politique dit la même chose.
policy-too-many = Le nombre maximal de politiques, ou de motifs dans les politiques, est atteint. Supprimez-en d’abord une.
policy-clash = Entre-temps, quelqu’un d’autre a modifié cette politique. Elle dit maintenant : « { $rule } » Enregistrez de nouveau pour la remplacer.
policy-done = Cette politique s’applique désormais : { $rule }
policy-done-deleted = Règle supprimée : { $rule }
policy-gone = Elle était déjà supprimée.

# Confirmation before a scope policy is deleted.
policy-delete-effect = Cela peut modifier les accès que les applications obtiendront.
policy-delete-title = Supprimer cette politique ?
policy-loses =
    { $count ->
        [one] { $number } personne ne pourra plus l’utiliser, sauf si une autre politique l’autorise.
       *[other] { $number } personnes ne pourront plus l’utiliser, sauf si une autre politique l’autorise.
    }
policy-gains =
    { $count ->
        [one] { $number } personne pourra alors l’utiliser, si une autre politique l’autorise.
       *[other] { $number } personnes pourront alors l’utiliser, si une autre politique l’autorise.
    }
policy-more-than = Plus de { $number }
policy-last = Aucune politique n’autorisera plus rien : les applications apprendront qui est la personne, et rien d’autre.

# Scopes.
policy-scopes-intro = Ces mots s’affichent lorsqu’une application demande le scope.
policy-scopes-add = Ajouter un scope
policy-scopes-count =
    { $count ->
        [0] Aucun scope ne contient ces mots.
        [one] { $number } scope
       *[other] { $number } scopes
    }
policy-scopes-search = Nom ou description
policy-scopes-file = scopes
policy-scope-restricted = Seuls les administrateurs le donnent aux applications.
policy-scope-default = Les nouvelles applications l’ont.
policy-scope-path = Il est suivi d’un chemin.
policy-scope-plain = Les applications l’ont lorsque quelqu’un le leur donne.
policy-scope-new-title = Nouveau scope
policy-scope-value = Nom du scope
policy-scope-value-hint = Tel que les applications le demandent, par exemple beam.control.
policy-scope-text = Description
policy-scope-text-hint = Ce texte s’affiche lorsqu’une application demande le scope. Il continue la phrase « L’application peut », par exemple : déplacer le faisceau.
policy-scope-save = Enregistrer le scope
policy-scope-delete = Supprimer le scope
policy-scope-usual = Revenir au texte habituel
policy-scope-delete-title = Supprimer { $scope } ?
policy-scope-delete-text = Plus personne ne pourra le donner à des applications. Celles qui l’ont le gardent, et son nom s’affichera à la place de votre texte.
policy-scope-bad-value = Un scope se compose de lettres, de chiffres et de signes, sans espace.
policy-scope-power = Les scopes qui commencent ainsi donnent des droits sur les comptes. Choisissez un autre nom.
policy-scope-taken = Ce scope existe déjà.
policy-scope-bad-path = Enlevez le chemin : n’écrivez que ce qui le précède.
policy-scope-openid = Sans openid, personne ne pourrait se connecter : il reste ouvert à toutes les applications.
policy-scope-bad-text = Ce texte est trop long, ou contient des caractères invisibles.
policy-scope-either = Les nouvelles applications ne peuvent pas avoir ce que seuls les administrateurs donnent.
policy-scope-too-many = Le nombre maximal de scopes est atteint. Supprimez-en d’abord un.
policy-scope-done = Enregistré : { $scope }
policy-scope-done-deleted = Supprimé : { $scope }

# Token exchange policies.
policy-exchange-intro = Un service qui reçoit un jeton peut l’échanger contre un jeton à lui, et continuer ainsi à travailler pour la même personne. Sans politique, personne ne le peut. La politique qui désigne le plus précisément les deux applications l’emporte ; à égalité, c’est celle qui interdit.
policy-exchange-all-may = Toutes les applications peuvent échanger les jetons émis pour { $from }.
policy-exchange-all-not = Aucune application ne peut échanger les jetons émis pour { $from }.
policy-exchange-one-may = { $to } peut échanger les jetons émis pour { $from }.
policy-exchange-one-not = { $to } ne peut pas échanger les jetons émis pour { $from }.
policy-exchange-with-may = Les applications avec { $to } peuvent échanger les jetons émis pour { $from }.
policy-exchange-with-not = Les applications avec { $to } ne peuvent pas échanger les jetons émis pour { $from }.
policy-exchange-any = n’importe quelle application
policy-exchange-with = les applications avec { $scope }
policy-exchange-only = Seulement pour { $what }.
policy-exchange-but = Pas pour { $what }.
policy-exchange-nothing = Pour aucun scope.
policy-exchange-search = Application ou scope
policy-exchange-none = Il n’y a pas encore de politique ; aucun jeton n’est donc échangé.
policy-exchange-heading = Règle d’échange de jetons
policy-exchange-new-title = Nouvelle politique d’échange de jetons
policy-exchange-to = Application qui échange
policy-exchange-to-hint = Le service qui reçoit les jetons. Laissez vide pour toute application.
policy-exchange-from = Application d’origine
policy-exchange-from-hint = L’application à laquelle les utilisateurs se connectent. Laissez vide pour toute application.
policy-exchange-denied = Une politique qui interdit vaut pour tous les scopes : laissez ce champ vide.
policy-exchange-delete-may = L’application n’obtiendra plus de jetons en échange, sauf si une autre politique l’autorise. Ceux qu’elle a déjà restent valables.
policy-exchange-delete-not = Les jetons pourront alors y être échangés, si une autre politique l’autorise.

# The page that explains why a user gets a scope.
policy-explain-user = Utilisateur
policy-explain-user-hint = Laissez vide si l’application demande un jeton pour elle-même.
policy-explain-application = Application
policy-explain-which = Choisissez une application.
policy-explain-scopes = Scopes demandés
policy-explain-scopes-hint = Séparés par des espaces. Vide : ce que l’application obtient sans en indiquer.
policy-explain-submit = Vérifier
policy-explain-all = { $name } obtient tous les scopes demandés.
policy-explain-some = { $name } obtient une partie des scopes demandés.
policy-explain-nothing = { $name } n’obtient aucun des scopes demandés.
policy-explain-no-token = { $name } n’obtient aucun jeton.
policy-explain-yes-rule = { $scope } : oui. { $rule }
policy-explain-no-rule = { $scope } : non. { $rule }
policy-explain-document = Le document de métadonnées de l’application est invalide, introuvable ou n’est plus autorisé.
policy-explain-owner = L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
policy-explain-owners-scope = { $scope } : non. L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
policy-explain-unruled = { $scope } : non. Aucune politique ne l’autorise.
policy-explain-openid = { $scope } : oui. Tout le monde l’obtient.
policy-explain-itself = { $scope } : oui. L’application l’a.
policy-explain-role = { $scope } : non. Il donne des droits sur l’organisation et exige un rôle que { $name } n’a pas.
policy-explain-not-held = { $scope } : non. L’application n’a pas le droit de le demander, et n’obtient rien si elle le fait.
policy-explain-not-member = { $scope } : non. Il est réservé aux membres de ce groupe, et l’application n’obtient rien si elle le demande.
policy-explain-malformed = { $scope } : non. Un scope ne s’écrit pas ainsi, et l’application n’obtient rien si elle le demande.
policy-explain-suspended-application = L’application est suspendue.
policy-explain-no-users = Personne ne peut se connecter à cette application.
policy-explain-not-itself = Cette application ne peut pas demander pour elle-même.
policy-explain-suspended = Le compte est suspendu.
policy-explain-ended = Le compte a pris fin.
policy-explain-password = Il faut d’abord choisir un nouveau mot de passe.
policy-explain-unsigned = La politique d’utilisation doit d’abord être acceptée.
policy-explain-factor = La personne doit d’abord se connecter avec un second facteur.
policy-explain-restricted = L’accès est restreint, et aucun des groupes ou rôles requis n’est détenu.
policy-explain-profile = Il faut d’abord compléter le profil.
policy-explain-too-large = Le jeton serait trop grand : demandez moins de scopes.
policy-explain-custom-claim = Un claim personnalisé ne peut pas être calculé.
policy-block-parents = Interdire aussi les dossiers parents
policy-block-parents-hint = Sinon, storage.read:/ ouvre aussi un dossier /secret interdit.
policy-block-parents-unfit = Cela ne vaut que pour une politique qui interdit un dossier avec tout ce qui est en dessous.
policy-parents-blocked = Les dossiers parents sont aussi interdits.
policy-attribute = Seulement avec cet attribut
policy-attribute-hint = Un nom et une valeur, comme site=cern.
policy-only-with = Seulement avec l’attribut { $attribute }.
policy-section-intro = Définissez ce que les utilisateurs et les applications peuvent faire.
policy-all-roles = Tous les rôles d’application
policy-danger = Zone de danger
policy-cancel = Annuler
policy-group = Groupe
policy-scope-clients = Applications qui l’ont : { $list }.
referrers-kept = Utilisé par : { $list }.
policy-explain-intro = Indique si un utilisateur peut utiliser une application, quels scopes il obtient et pourquoi. Aucun jeton n’est émis.
policy-explain-admits-group = { $application } admet les membres de { $name }.
policy-explain-admits-role = { $application } admet les utilisateurs ayant le rôle { $name }.
policy-explain-admits-none = { $application } n’admet encore aucun groupe ni rôle.
policy-explain-proxy = L’authentification par proxy refuse { $name }.
policy-explain-proxy-name = Une politique refuse le scope profile, dont l’application a besoin pour le nom d’utilisateur.
policy-explain-proxy-groups = Les groupes de l’utilisateur ne tiennent pas dans un en-tête. Retirez le scope groups de l’application, ou l’utilisateur de certains groupes.
app-policies-rules = Texte des politiques
app-policies-affected =
    { $count ->
        [one] { $number } utilisateur gagnerait ou perdrait un accès.
       *[other] { $number } utilisateurs gagneraient ou perdraient un accès.
    }
app-policies-partial = Tous les utilisateurs n’ont pas pu être vérifiés à temps ; il peut y en avoir plus.
app-policies-active = Active
app-policies-open = Ouvrir les politiques
app-policies-none = Aucune application n’a de politiques Cedar
app-policies-none-text = Choisissez une application pour partir d’un exemple fonctionnel.
app-policies-empty = Cette application n’a pas de politiques : toutes ses demandes de décision sont refusées.
app-policies-example = L’éditeur propose un exemple fonctionnel. Adaptez-le : rien ne s’applique avant l’enregistrement.
app-policies-names = Disponible dans les politiques
app-policies-line = Contenu de la ligne : { $text }
app-policies-try = Tester une requête
app-policies-try-intro = Affiche la décision que l’application obtient de ses politiques enregistrées.
app-policies-action = Type de ressource et action
app-policies-resource = ID de la ressource
app-policies-properties = Propriétés de la ressource (JSON)
app-policies-context = Contexte (JSON)
app-policies-bad-json = Saisissez un objet JSON : { $reason }
app-policies-permitted = Autorisé pour { $name }
app-policies-denied = Refusé pour { $name }
app-policies-inactive = L’utilisateur ne peut pas se connecter.
app-policies-unfit = La requête ne correspond pas au schéma.
app-policies-forbidden = Une politique forbid s’applique.
app-policies-forbid-failed = Une politique forbid n’a pas pu être évaluée.
app-policies-not-permitted = Aucune politique permit ne s’applique.
app-policies-forbidden-by = Interdit par { $name }.
app-policies-failed-policy = { $name } n’a pas pu être évaluée. Il manque peut-être une propriété.
app-policies-by-role = Le rôle { $name } l’autoriserait.
app-policies-by-group = L’appartenance à { $name } l’autoriserait.
policy-numbered = Politique de scopes { $number }
policy-choose-user = Choisissez un utilisateur.
app-policies-roles = Rôles
app-policies-start = Écrire des politiques pour une application
policy-all-scopes = Tous les scopes
policy-badge-restricted = Restreint
policy-badge-default = Par défaut
policy-badge-path = Avec chemin
