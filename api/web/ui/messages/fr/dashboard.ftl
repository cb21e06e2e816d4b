# The admin dashboard.

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [one] 1 demande d’inscription attend une approbation
       *[other] { $count } demandes d’inscription attendent une approbation
    }
overview-group-requests =
    { $count ->
        [one] 1 demande d’adhésion attend une approbation
       *[other] { $count } demandes d’adhésion attendent une approbation
    }
overview-waited =
    { $count ->
        [one] En attente depuis { $duration }.
       *[other] La première attend depuis { $duration }.
    }
overview-review = Examiner
overview-claims =
    { $count ->
        [1] Un membre veut utiliser une invitation envoyée à une autre adresse
       *[other] { $count } membres veulent utiliser des invitations envoyées à d’autres adresses
    }
overview-claims-detail = Si vous les connaissez, acceptez.
overview-decide = Décider
overview-accounts =
    { $count ->
        [one] 1 compte expire d’ici deux semaines
       *[other] { $number } comptes expirent d’ici deux semaines
    }
overview-accounts-used =
    { $count ->
        [1] Une de ces personnes s’est connectée la semaine dernière.
       *[other] { $count } de ces personnes se sont connectées la semaine dernière.
    }
overview-ends = Beaucoup de comptes ou d’applications vont prendre fin d’un coup
overview-ends-detail = Rien ne se passe sans votre accord.
overview-email = Aucun e-mail ne part
overview-email-detail = Des invitations et des liens attendent. La personne chargée du serveur de messagerie devrait vérifier.
overview-ask = Demander de l’aide
overview-rotation = { $name } a encore son ancien secret
overview-rotation-detail = L’ancien secret expire le { $day }.
overview-rotation-finish = Terminer la rotation
overview-aup = Il n’y a pas de charte d’utilisation
overview-aup-detail = Les utilisateurs peuvent s’inscrire sans accepter de conditions.
overview-write = Rédiger la charte

# Usage statistics.
overview-sign-ins = Connexions
overview-tokens = Jetons émis
overview-compared = { $what }, { $how }
overview-same = à peu près autant qu’avant
overview-more = { $percent } % de plus qu’avant
overview-fewer = { $percent } % de moins qu’avant
overview-times =
    { $times ->
        [2] deux fois plus qu’avant
       *[other] { $times } fois plus qu’avant
    }

# Recent changes.
overview-changes = Activité récente
overview-history = Ouvrir le journal d’audit
overview-ago = il y a { $duration }

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Rien n’attend votre accord
        [1] Un compte ou une application va prendre fin
       *[other] { $count } comptes et applications vont prendre fin
    }
overview-ends-text = C’est plus que d’habitude ; rien ne se passe donc sans votre accord. Si cela vous semble anormal, n’acceptez pas et vérifiez d’où viennent les dates de fin.
overview-ends-changed = La liste a changé entre-temps. Merci de la relire.
overview-agree = Approuver l’expiration
overview-what-comes = Prochain état
overview-explain = Motif
overview-suspended = Suspension
overview-removed = Suppression
overview-ended = La date de fin est passée
overview-unused = Inutilisé
overview-keep = Garder { $name }
overview-ends-more =
    { $count ->
        [1] Et un autre.
       *[other] Et { $count } autres.
    }
overview-agreed =
    { $count ->
        [1] Un compte ou une application prend fin maintenant.
       *[other] { $count } comptes et applications prennent fin maintenant.
    }
overview-kept = { $name } reste.
overview-not-kept = Impossible de garder { $name }. Merci de vérifier de nouveau.
overview-not-kept-ended = { $name } : la date de fin est passée. Fixez-en une plus tardive.

# Charts.
chart-today = Auj.
chart-description = { $title }, par jour. Le maximum est de { $number }, le { $date }.

# Headings, actions and empty states.
overview-expiries = Expirations en attente
overview-ends-empty = Si un nombre inhabituel de comptes ou d’applications expirent ensemble, ils apparaissent ici pour approbation.
overview-add-client = Ajouter une application
overview-invite = Inviter des utilisateurs
overview-attention = À traiter
overview-no-tasks = Rien à traiter
overview-no-tasks-detail = Les demandes et problèmes que vous pouvez traiter apparaissent ici.
overview-view-users = Voir les utilisateurs
overview-webhook-failing = Les envois vers « { $name } » échouent
overview-webhook-restored = Les envois vers « { $name } » sont suspendus après une restauration
overview-deliveries = Voir les envois
overview-just-now = À l’instant

# Statistics tiles and chart cards.
overview-percent = { $percent } %
overview-new-users = { $number } de plus en 30 jours
overview-active = Actifs sur 14 jours
overview-active-share = { $share } des utilisateurs
overview-factor = MFA
overview-factor-count =
    { $count ->
        [one] { $number } utilisateur a un second facteur
       *[other] { $number } utilisateurs ont un second facteur
    }
overview-failed = Connexions échouées
overview-failed-none = Aucune en 30 jours
overview-failed-peak = Maximum le { $date }
overview-total = { $number } ces 30 derniers jours
overview-legend-successful = Réussies
overview-legend-failed = Échouées
overview-by-client = Par application
overview-no-chart = Rien à afficher pour l’instant
overview-no-chart-detail = Un graphique apparaît dès que les membres utilisent vos applications.

# The set-up checklist.
setup-welcome = Bienvenue dans Woad, { $name }
setup-intro = Votre domaine fonctionne. Encore quelques étapes et il pourra accueillir ses premiers membres.
setup-progress = { $done } sur { $total }
setup-title = Configurer votre domaine
setup-hide = Masquer la liste
setup-show = Afficher les étapes
setup-done = Terminé :
setup-edit = Modifier
setup-name = Nommer votre organisation
setup-name-detail = Son nom et son contact d’assistance figurent sur la page de connexion.
setup-name-action = Définir le nom
setup-help-action = Ajouter un contact
setup-test-detail = Vérifiez la réception et l’apparence des e-mails.
setup-test-action = Tester l’envoi
setup-email = Activer les notifications par e-mail
setup-email-detail = Une fois la langue choisie, les membres sont informés des modifications de leur compte.
setup-email-operator = Demandez d’abord à votre opérateur de configurer un serveur de messagerie.
setup-email-action = Choisir la langue
setup-factor = Protéger votre compte
setup-factor-detail = Un administrateur devrait utiliser une clé d’accès ou une application d’authentification.
setup-factor-action = Ajouter un second facteur
setup-client = Ajouter votre première application
setup-client-detail = Avec des paramètres prêts à coller.
setup-source = Connecter une source d’identités
setup-source-detail = Les membres utilisent le compte de leur établissement : eduGAIN, LDAP ou OIDC.
setup-source-action = Connecter
setup-aup = Publier une charte d’utilisation
setup-aup-detail = Les membres l’acceptent à leur première connexion.
setup-invite = Inviter vos collègues
setup-invite-detail = Collez une liste d’adresses e-mail ou partagez un lien.
setup-import = Vous avez déjà une liste d’utilisateurs ?
setup-import-action = Importer vos utilisateurs
setup-endpoints = Points d’accès
setup-issuer = URL de l’émetteur
setup-login-url = Page de connexion des membres

# The cluster page and card.
cluster-intro = Les serveurs qui hébergent ce domaine. Seuls les opérateurs peuvent les modifier.
cluster-healthy = Opérationnel
cluster-healthy-detail = Les nœuds ne signalent aucun problème.
cluster-degraded = Dégradé
cluster-degraded-detail = Le cluster répond, mais nécessite une intervention. Demandez à votre opérateur d’exécuter « woadctl cluster doctor ».
cluster-no-quorum = Pas de quorum
cluster-no-quorum-detail = Trop peu de nœuds sont en ligne pour enregistrer les modifications. Contactez immédiatement votre opérateur.
cluster-unknown = L’état du cluster est momentanément indisponible
cluster-online = Nœuds en ligne
cluster-online-count = { $online } sur { $total }
cluster-tolerance = Tolérance aux pannes
cluster-tolerance-detail = Nœuds votants pouvant encore tomber en panne
cluster-backup = Dernière sauvegarde
cluster-no-backup = Aucune connue
cluster-no-backup-detail = Demandez à votre opérateur d’en planifier
cluster-version = Version
cluster-status = État
cluster-nodes = Nœuds
cluster-node = Nœud { $id }
cluster-reachable = En ligne
cluster-unreachable = Ne répond pas
cluster-disk-low = Espace disque faible
cluster-disk-full = Disque plein
cluster-leader = Leader
cluster-follower = Suiveur
cluster-learner = En cours d’ajout
cluster-read-replica = Réplique en lecture
