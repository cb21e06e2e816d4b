# Who gets which scope, as sentences: rules, scopes, token exchange, and why somebody gets a scope.
rules-of-access-title = Qui peut utiliser quoi
rules-of-access-pages = Règles d’accès
rules-of-access-tab-rules = Règles
rules-of-access-tab-scopes = Scopes
rules-of-access-tab-exchange = Échange de jetons
rules-of-access-tab-why = Pourquoi ?
rules-of-access-intro = Sans règle, personne n’obtient de scope. Une règle sur une personne l’emporte sur une règle sur ses groupes, et celle-ci sur une règle pour tout le monde. Si deux règles pour les mêmes personnes se contredisent, celle qui interdit l’emporte.
rules-of-access-add = Ajouter une règle
rules-of-access-count =
    { $count ->
        [0] Aucune règle ne contient ces mots.
        [one] { $number } règle
       *[other] { $number } règles
    }
rules-of-access-search = Personne, groupe ou scope
rules-of-access-none = Il n’y a pas encore de règle : les applications apprennent qui est la personne, et rien d’autre.
rules-of-access-file = regles-acces

# What a rule says. $what are scopes.
rules-of-access-all-may = Tout le monde peut utiliser { $what }.
rules-of-access-all-may-any = Tout le monde peut utiliser tous les scopes.
rules-of-access-all-not = Personne ne peut utiliser { $what }.
rules-of-access-all-not-any = Personne ne peut utiliser de scope.
rules-of-access-group-may = Les membres du groupe { $name } peuvent utiliser { $what }.
rules-of-access-group-may-any = Les membres du groupe { $name } peuvent utiliser tous les scopes.
rules-of-access-group-not = Les membres du groupe { $name } ne peuvent pas utiliser { $what }.
rules-of-access-group-not-any = Les membres du groupe { $name } ne peuvent utiliser aucun scope.
rules-of-access-person-may = { $name } peut utiliser { $what }.
rules-of-access-person-may-any = { $name } peut utiliser tous les scopes.
rules-of-access-person-not = { $name } ne peut pas utiliser { $what }.
rules-of-access-person-not-any = { $name } ne peut utiliser aucun scope.
rules-of-access-gone-group = (supprimé)
rules-of-access-or = { $items } ou { $last }
rules-of-access-below = { $scope } sous { $path }
rules-of-access-any-path = { $scope } avec n’importe quel chemin
rules-of-access-like = les scopes conformes à { $pattern }
rules-of-access-more-scopes = { $number } autres

# The page about a rule, and its form.
rules-of-access-back = Toutes les règles
rules-of-access-changed-on = Modifiée le { $day }
rules-of-access-new-title = Que doit dire la règle ?
rules-of-access-rule = Autorise-t-elle ou interdit-elle ?
rules-of-access-rule-permit = Elle autorise
rules-of-access-rule-deny = Elle interdit
rules-of-access-rule-deny-hint = L’emporte sur une règle qui autorise la même chose aux mêmes personnes.
rules-of-access-for = Pour qui ?
rules-of-access-for-everybody = Tout le monde
rules-of-access-for-group = Les membres d’un groupe
rules-of-access-for-person = Une personne
rules-of-access-whom = Quel groupe ou quelle personne ?
rules-of-access-whom-hint = Le nom complet d’un groupe, par exemple array/pulsars, ou un nom d’utilisateur ou une adresse e-mail. Vide pour tout le monde.
rules-of-access-scopes = Quels scopes ?
rules-of-access-scopes-hint = Un par ligne. Vide : tous.
rules-of-access-matching = Comment les comprendre ?
rules-of-access-matching-equal = Exactement comme écrits
rules-of-access-matching-path = Avec tout ce qui est en dessous
rules-of-access-matching-path-hint = storage.read:/data vaut aussi pour /data/raw.
rules-of-access-matching-pattern = Comme des motifs
rules-of-access-matching-pattern-hint = Des expressions régulières qui correspondent au scope entier.
rules-of-access-note = Note
rules-of-access-note-hint = Pour les personnes qui gèrent ces règles : sa raison d’être.
rules-of-access-save = Enregistrer la règle
rules-of-access-delete = Supprimer la règle
rules-of-access-mean = De qui ou de quoi s’agit-il avec « { $text } » ?
rules-of-access-no-group = Ce groupe n’existe pas.
rules-of-access-no-person = Cette personne n’existe pas.
rules-of-access-no-application = Aucune application trouvée pour « { $text } ». Indiquez plutôt son identifiant.
rules-of-access-nobody-named = Indiquez le groupe ou la personne.
rules-of-access-both = Vous avez choisi tout le monde et indiqué quelqu’un. Laissez ce champ vide, ou choisissez de qui il s’agit.
rules-of-access-choose = Faites un choix.
rules-of-access-bad-scope = « { $scope } » n’est pas un scope possible.
rules-of-access-bad-path = « { $scope } » a besoin d’un chemin, comme dans storage.read:/data.
rules-of-access-bad-pattern = « { $scope } » n’est pas un motif, ou il est trop grand.
rules-of-access-scopes-needed = Indiquez les scopes : seul « exactement comme écrits » peut les désigner tous.
rules-of-access-too-many-scopes = Il y a trop de scopes pour une seule règle.
rules-of-access-bad-note = La note est trop longue, ou contient des caractères invisibles.
rules-of-access-same = Une autre règle dit la même chose.
rules-of-access-too-many = Le nombre maximal de règles, ou de motifs dans les règles, est atteint. Supprimez-en d’abord une.
rules-of-access-clash = Entre-temps, quelqu’un d’autre a modifié cette règle. Elle dit maintenant : « { $rule } » Enregistrez de nouveau pour la remplacer.
rules-of-access-done = Cette règle s’applique désormais : { $rule }
rules-of-access-done-deleted = Règle supprimée : { $rule }
rules-of-access-gone = Elle était déjà supprimée.

# Before a rule is deleted.
rules-of-access-delete-title = Supprimer cette règle ?
rules-of-access-loses =
    { $count ->
        [one] { $number } personne ne pourra plus l’utiliser, sauf si une autre règle l’autorise.
       *[other] { $number } personnes ne pourront plus l’utiliser, sauf si une autre règle l’autorise.
    }
rules-of-access-gains =
    { $count ->
        [one] { $number } personne pourra alors l’utiliser, si une autre règle l’autorise.
       *[other] { $number } personnes pourront alors l’utiliser, si une autre règle l’autorise.
    }
rules-of-access-more-than = Plus de { $number }
rules-of-access-last = Aucune règle n’autorisera plus rien : les applications apprendront qui est la personne, et rien d’autre.

# Scopes.
rules-of-access-scopes-title = Ce que les applications peuvent demander
rules-of-access-scopes-intro = Ces mots s’affichent lorsqu’une application demande le scope.
rules-of-access-scopes-add = Ajouter un scope
rules-of-access-scopes-count =
    { $count ->
        [0] Aucun scope ne contient ces mots.
        [one] { $number } scope
       *[other] { $number } scopes
    }
rules-of-access-scopes-search = Nom ou description d’un scope
rules-of-access-scopes-file = scopes
rules-of-access-scope-restricted = Seuls les administrateurs le donnent aux applications.
rules-of-access-scope-default = Les nouvelles applications l’ont.
rules-of-access-scope-path = Il est suivi d’un chemin.
rules-of-access-scope-plain = Les applications l’ont lorsque quelqu’un le leur donne.
rules-of-access-scope-back = Tous les scopes
rules-of-access-scope-new-title = Que doivent pouvoir demander les applications ?
rules-of-access-scope-value = Comment s’appelle le scope ?
rules-of-access-scope-value-hint = Tel que les applications le demandent, par exemple beam.control.
rules-of-access-scope-words = Que permet-il à une application ?
rules-of-access-scope-words-hint = Ce texte s’affiche lorsqu’une application demande le scope. Il continue la phrase « L’application peut », par exemple : déplacer le faisceau.
rules-of-access-scope-save = Enregistrer le scope
rules-of-access-scope-delete = Supprimer le scope
rules-of-access-scope-usual = Revenir au texte habituel
rules-of-access-scope-delete-title = Supprimer { $scope } ?
rules-of-access-scope-delete-words = Plus personne ne pourra le donner à des applications. Celles qui l’ont le gardent, et son nom s’affichera à la place de votre texte.
rules-of-access-scope-bad-value = Un scope se compose de lettres, de chiffres et de signes, sans espace.
rules-of-access-scope-power = Les scopes qui commencent ainsi donnent des droits sur les comptes. Choisissez un autre nom.
rules-of-access-scope-taken = Ce scope existe déjà.
rules-of-access-scope-bad-path = Enlevez le chemin : n’écrivez que ce qui le précède.
rules-of-access-scope-openid = Sans openid, personne ne pourrait se connecter : il reste ouvert à toutes les applications.
rules-of-access-scope-bad-words = Ce texte est trop long, ou contient des caractères invisibles.
rules-of-access-scope-either = Les nouvelles applications ne peuvent pas avoir ce que seuls les administrateurs donnent.
rules-of-access-scope-too-many = Le nombre maximal de scopes est atteint. Supprimez-en d’abord un.
rules-of-access-scope-done = Enregistré : { $scope }
rules-of-access-scope-done-deleted = Supprimé : { $scope }

# Token exchange.
rules-of-access-exchange-title = Qui peut échanger des jetons
rules-of-access-exchange-intro = Un service qui reçoit un jeton peut l’échanger contre un jeton à lui, et continuer ainsi à travailler pour la même personne. Sans règle, personne ne le peut. La règle qui désigne le plus précisément les deux applications l’emporte ; à égalité, c’est celle qui interdit.
rules-of-access-exchange-all-may = Toutes les applications peuvent échanger les jetons émis pour { $from }.
rules-of-access-exchange-all-not = Aucune application ne peut échanger les jetons émis pour { $from }.
rules-of-access-exchange-one-may = { $to } peut échanger les jetons émis pour { $from }.
rules-of-access-exchange-one-not = { $to } ne peut pas échanger les jetons émis pour { $from }.
rules-of-access-exchange-with-may = Les applications avec { $to } peuvent échanger les jetons émis pour { $from }.
rules-of-access-exchange-with-not = Les applications avec { $to } ne peuvent pas échanger les jetons émis pour { $from }.
rules-of-access-exchange-any = n’importe quelle application
rules-of-access-exchange-with = les applications avec { $scope }
rules-of-access-exchange-only = Seulement pour { $what }.
rules-of-access-exchange-but = Pas pour { $what }.
rules-of-access-exchange-nothing = Pour aucun scope.
rules-of-access-exchange-search = Application ou scope
rules-of-access-exchange-none = Il n’y a pas encore de règle ; aucun jeton n’est donc échangé.
rules-of-access-exchange-new-title = Qui peut échanger les jetons de qui ?
rules-of-access-exchange-to = Quelle application fait l’échange ?
rules-of-access-exchange-to-hint = Celle qui reçoit les jetons : son identifiant ou son nom. Vide : n’importe laquelle.
rules-of-access-exchange-from = Les jetons de quelle application ?
rules-of-access-exchange-from-hint = Celle que les personnes utilisent : son identifiant ou son nom. Vide : n’importe laquelle.
rules-of-access-exchange-denied = Une règle qui interdit vaut pour tous les scopes : laissez ce champ vide.
rules-of-access-exchange-delete-may = L’application n’obtiendra plus de jetons en échange, sauf si une autre règle l’autorise. Ceux qu’elle a déjà restent valables.
rules-of-access-exchange-delete-not = Les jetons pourront alors y être échangés, si une autre règle l’autorise.

# Why somebody gets a scope.
rules-of-access-why-title = Pourquoi quelqu’un obtiendrait-il un scope ?
rules-of-access-why-person = Qui ?
rules-of-access-why-person-hint = Un nom d’utilisateur ou une adresse e-mail. Vide : l’application demande pour elle-même.
rules-of-access-why-application = Dans quelle application ?
rules-of-access-why-application-hint = Son identifiant ou son nom.
rules-of-access-why-which = Indiquez l’application.
rules-of-access-why-scopes = Quels scopes ?
rules-of-access-why-scopes-hint = Séparés par des espaces. Vide : ce que l’application obtient sans en indiquer.
rules-of-access-why-submit = Afficher pourquoi
rules-of-access-why-all = { $name } obtient tout cela.
rules-of-access-why-some = { $name } en obtient une partie.
rules-of-access-why-nothing = { $name } n’obtient rien de cela.
rules-of-access-why-no-token = { $name } n’obtient aucun jeton.
rules-of-access-why-yes-rule = { $scope } : oui. { $rule }
rules-of-access-why-no-rule = { $scope } : non. { $rule }
rules-of-access-why-owner = L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
rules-of-access-why-owners-scope = { $scope } : non. L’application n’a pas de propriétaire, ou l’un d’eux n’est pas actif.
rules-of-access-why-unruled = { $scope } : non. Aucune règle ne l’autorise.
rules-of-access-why-openid = { $scope } : oui. Tout le monde l’obtient.
rules-of-access-why-itself = { $scope } : oui. L’application l’a.
rules-of-access-why-role = { $scope } : non. Il donne des droits sur l’organisation et exige un rôle que { $name } n’a pas.
rules-of-access-why-not-held = { $scope } : non. L’application n’a pas le droit de le demander, et n’obtient rien si elle le fait.
rules-of-access-why-not-member = { $scope } : non. Il est réservé aux membres de ce groupe, et l’application n’obtient rien si elle le demande.
rules-of-access-why-malformed = { $scope } : non. Un scope ne s’écrit pas ainsi, et l’application n’obtient rien si elle le demande.
rules-of-access-why-suspended-application = L’application est suspendue.
rules-of-access-why-no-people = Personne ne peut se connecter à cette application.
rules-of-access-why-not-itself = Cette application ne peut pas demander pour elle-même.
rules-of-access-why-suspended = Le compte est suspendu.
rules-of-access-why-ended = Le compte a pris fin.
rules-of-access-why-password = Il faut d’abord choisir un nouveau mot de passe.
rules-of-access-why-unsigned = Il faut d’abord signer la charte d’utilisation.
rules-of-access-why-factor = La personne doit d’abord se connecter avec un second facteur.
rules-of-access-why-profile = Il faut d’abord compléter le profil.
rules-of-access-why-too-large = Le jeton serait trop grand : demandez moins de scopes.
rules-of-access-block-parents = Interdire aussi les dossiers parents
rules-of-access-block-parents-hint = Sinon, storage.read:/ ouvre aussi un dossier /secret interdit.
rules-of-access-block-parents-unfit = Cela ne vaut que pour une règle qui interdit un dossier avec tout ce qui est en dessous.
rules-of-access-parents-blocked = Les dossiers parents sont aussi interdits.
rules-of-access-attribute = Seulement avec cet attribut
rules-of-access-attribute-hint = Un nom et une valeur, comme site=cern.
rules-of-access-only-with = Seulement avec l’attribut { $attribute }.
