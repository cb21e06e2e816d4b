# Scope policies, scopes, token exchange policies and the explanation of scope decisions.
policy-title = Qui peut utiliser quoi
policy-pages = Règles d’accès
policy-tab-rules = Règles
policy-tab-scopes = Scopes
policy-tab-exchange = Échange de jetons
policy-tab-explain = Pourquoi ?
policy-intro = Sans règle, personne n’obtient de scope. Une règle sur une personne l’emporte sur une règle sur ses groupes, et celle-ci sur une règle pour tout le monde. Si deux règles pour les mêmes personnes se contredisent, celle qui interdit l’emporte.
policy-add = Ajouter une règle
policy-count =
    { $count ->
        [0] Aucune règle ne contient ces mots.
        [one] { $number } règle
       *[other] { $number } règles
    }
policy-search = Personne, groupe ou scope
policy-none = Il n’y a pas encore de règle : les applications apprennent qui est la personne, et rien d’autre.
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
policy-back = Toutes les règles
policy-changed-on = Modifiée le { $day }
policy-new-title = Que doit dire la règle ?
policy-rule = Autorise-t-elle ou interdit-elle ?
policy-rule-permit = Elle autorise
policy-rule-deny = Elle interdit
policy-rule-deny-hint = L’emporte sur une règle qui autorise la même chose aux mêmes personnes.
policy-for = Pour qui ?
policy-for-all-users = Tout le monde
policy-for-group = Les membres d’un groupe
policy-for-user = Une personne
policy-subject = Quel groupe ou quelle personne ?
policy-subject-hint = Le nom complet d’un groupe, par exemple array/pulsars, ou un nom d’utilisateur ou une adresse e-mail. Vide pour tout le monde.
policy-scopes = Quels scopes ?
policy-scopes-hint = Un par ligne. Vide : tous.
policy-matching = Comment les comprendre ?
policy-matching-equal = Exactement comme écrits
policy-matching-path = Avec tout ce qui est en dessous
policy-matching-path-hint = storage.read:/data vaut aussi pour /data/raw.
policy-matching-pattern = Comme des motifs
policy-matching-pattern-hint = Des expressions régulières qui correspondent au scope entier.
policy-note = Note
policy-note-hint = Pour les personnes qui gèrent ces règles : sa raison d’être.
policy-save = Enregistrer la règle
policy-delete = Supprimer la règle
policy-mean = De qui ou de quoi s’agit-il avec « { $text } » ?
policy-no-group = Ce groupe n’existe pas.
policy-no-user = Cette personne n’existe pas.
policy-no-application = Aucune application trouvée pour « { $text } ». Indiquez plutôt son identifiant.
policy-no-subject = Indiquez le groupe ou la personne.
policy-both = Vous avez choisi tout le monde et indiqué quelqu’un. Laissez ce champ vide, ou choisissez de qui il s’agit.
policy-choose = Faites un choix.
policy-bad-scope = « { $scope } » n’est pas un scope possible.
policy-bad-path = « { $scope } » a besoin d’un chemin, comme dans storage.read:/data.
policy-bad-pattern = « { $scope } » n’est pas un motif, ou il est trop grand.
policy-scopes-needed = Indiquez les scopes : seul « exactement comme écrits » peut les désigner tous.
policy-too-many-scopes = Il y a trop de scopes pour une seule règle.
policy-bad-note = La note est trop longue, ou contient des caractères invisibles.
policy-same = Une autre règle dit la même chose.
policy-too-many = Le nombre maximal de règles, ou de motifs dans les règles, est atteint. Supprimez-en d’abord une.
policy-clash = Entre-temps, quelqu’un d’autre a modifié cette règle. Elle dit maintenant : « { $rule } » Enregistrez de nouveau pour la remplacer.
policy-done = Cette règle s’applique désormais : { $rule }
policy-done-deleted = Règle supprimée : { $rule }
policy-gone = Elle était déjà supprimée.

# Confirmation before a scope policy is deleted.
policy-delete-title = Supprimer cette règle ?
policy-loses =
    { $count ->
        [one] { $number } personne ne pourra plus l’utiliser, sauf si une autre règle l’autorise.
       *[other] { $number } personnes ne pourront plus l’utiliser, sauf si une autre règle l’autorise.
    }
policy-gains =
    { $count ->
        [one] { $number } personne pourra alors l’utiliser, si une autre règle l’autorise.
       *[other] { $number } personnes pourront alors l’utiliser, si une autre règle l’autorise.
    }
policy-more-than = Plus de { $number }
policy-last = Aucune règle n’autorisera plus rien : les applications apprendront qui est la personne, et rien d’autre.

# Scopes.
policy-scopes-title = Ce que les applications peuvent demander
policy-scopes-intro = Ces mots s’affichent lorsqu’une application demande le scope.
policy-scopes-add = Ajouter un scope
policy-scopes-count =
    { $count ->
        [0] Aucun scope ne contient ces mots.
        [one] { $number } scope
       *[other] { $number } scopes
    }
policy-scopes-search = Nom ou description d’un scope
policy-scopes-file = scopes
policy-scope-restricted = Seuls les administrateurs le donnent aux applications.
policy-scope-default = Les nouvelles applications l’ont.
policy-scope-path = Il est suivi d’un chemin.
policy-scope-plain = Les applications l’ont lorsque quelqu’un le leur donne.
policy-scope-back = Tous les scopes
policy-scope-new-title = Que doivent pouvoir demander les applications ?
policy-scope-value = Comment s’appelle le scope ?
policy-scope-value-hint = Tel que les applications le demandent, par exemple beam.control.
policy-scope-text = Que permet-il à une application ?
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
policy-exchange-title = Qui peut échanger des jetons
policy-exchange-intro = Un service qui reçoit un jeton peut l’échanger contre un jeton à lui, et continuer ainsi à travailler pour la même personne. Sans règle, personne ne le peut. La règle qui désigne le plus précisément les deux applications l’emporte ; à égalité, c’est celle qui interdit.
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
policy-exchange-none = Il n’y a pas encore de règle ; aucun jeton n’est donc échangé.
policy-exchange-new-title = Qui peut échanger les jetons de qui ?
policy-exchange-to = Quelle application fait l’échange ?
policy-exchange-to-hint = Celle qui reçoit les jetons : son identifiant ou son nom. Vide : n’importe laquelle.
policy-exchange-from = Les jetons de quelle application ?
policy-exchange-from-hint = Celle que les personnes utilisent : son identifiant ou son nom. Vide : n’importe laquelle.
policy-exchange-denied = Une règle qui interdit vaut pour tous les scopes : laissez ce champ vide.
policy-exchange-delete-may = L’application n’obtiendra plus de jetons en échange, sauf si une autre règle l’autorise. Ceux qu’elle a déjà restent valables.
policy-exchange-delete-not = Les jetons pourront alors y être échangés, si une autre règle l’autorise.

# The page that explains why a user gets a scope.
policy-explain-title = Pourquoi quelqu’un obtiendrait-il un scope ?
policy-explain-user = Qui ?
policy-explain-user-hint = Un nom d’utilisateur ou une adresse e-mail. Vide : l’application demande pour elle-même.
policy-explain-application = Dans quelle application ?
policy-explain-application-hint = Son identifiant ou son nom.
policy-explain-which = Indiquez l’application.
policy-explain-scopes = Quels scopes ?
policy-explain-scopes-hint = Séparés par des espaces. Vide : ce que l’application obtient sans en indiquer.
policy-explain-submit = Afficher pourquoi
policy-explain-all = { $name } obtient tout cela.
policy-explain-some = { $name } en obtient une partie.
policy-explain-nothing = { $name } n’obtient rien de cela.
policy-explain-no-token = { $name } n’obtient aucun jeton.
policy-explain-yes-rule = { $scope } : oui. { $rule }
policy-explain-no-rule = { $scope } : non. { $rule }
policy-explain-document = Le document de métadonnées de l’application est invalide, introuvable ou n’est plus autorisé.
policy-explain-owner = L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
policy-explain-owners-scope = { $scope } : non. L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
policy-explain-unruled = { $scope } : non. Aucune règle ne l’autorise.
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
policy-explain-unsigned = Il faut d’abord signer la charte d’utilisation.
policy-explain-factor = La personne doit d’abord se connecter avec un second facteur.
policy-explain-restricted = L’accès au client est restreint, et la personne n’a aucun des groupes ou rôles autorisés.
policy-explain-profile = Il faut d’abord compléter le profil.
policy-explain-too-large = Le jeton serait trop grand : demandez moins de scopes.
policy-explain-custom-claim = Un claim personnalisé ne peut pas être calculé.
policy-block-parents = Interdire aussi les dossiers parents
policy-block-parents-hint = Sinon, storage.read:/ ouvre aussi un dossier /secret interdit.
policy-block-parents-unfit = Cela ne vaut que pour une règle qui interdit un dossier avec tout ce qui est en dessous.
policy-parents-blocked = Les dossiers parents sont aussi interdits.
policy-attribute = Seulement avec cet attribut
policy-attribute-hint = Un nom et une valeur, comme site=cern.
policy-only-with = Seulement avec l’attribut { $attribute }.
