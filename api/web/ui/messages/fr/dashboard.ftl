# The admin dashboard.
overview-title =
    { $count ->
        [0] Rien à faire aujourd’hui
        [1] Une chose à faire
        [2] Deux choses à faire
        [3] Trois choses à faire
        [4] Quatre choses à faire
        [5] Cinq choses à faire
        [6] Six choses à faire
       *[other] { $count } choses à faire
    }

# Pending tasks and their buttons.
overview-registrations =
    { $count ->
        [1] Une personne demande un compte
       *[other] { $count } personnes demandent un compte
    }
overview-group-requests =
    { $count ->
        [1] Un membre veut rejoindre un groupe
       *[other] { $count } demandes pour rejoindre des groupes sont en attente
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
        [1] Un compte prend fin dans les deux semaines
       *[other] { $count } comptes prennent fin dans les deux semaines
    }
overview-accounts-used =
    { $count ->
        [1] Une de ces personnes s’est connectée la semaine dernière.
       *[other] { $count } de ces personnes se sont connectées la semaine dernière.
    }
overview-look-through = Passer en revue
overview-ends = Beaucoup de comptes ou d’applications vont prendre fin d’un coup
overview-ends-detail = Rien ne se passe sans votre accord.
overview-email = Aucun e-mail ne part
overview-email-detail = Des invitations et des liens attendent. La personne chargée du serveur de messagerie devrait vérifier.
overview-ask = Demander de l’aide
overview-aup = Les nouveaux membres n’ont aucune charte à accepter
overview-aup-detail = On peut demander un compte, mais il n’y a pas encore de charte d’utilisation.
overview-write = La rédiger

# Usage statistics. Each label is shown after its number.
overview-figures = Les deux dernières semaines
overview-sign-ins =
    { $count ->
        [one] connexion
       *[other] connexions
    }
overview-signed-in = sur { $all } personnes avec au moins une connexion
overview-tokens =
    { $count ->
        [one] jeton pour des applications
       *[other] jetons pour des applications
    }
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
overview-changes = Derniers changements
overview-history = Tout l’historique
overview-what = Quoi
overview-by = Par
overview-when = Quand
overview-ago = il y a { $duration }

# One-line cluster status.
overview-nodes =
    { $count ->
        [1] Le nœud fonctionne.
        [2] Les deux nœuds fonctionnent.
       *[other] Les { $count } nœuds fonctionnent.
    }
overview-nodes-some = { $answering } nœuds sur { $count } fonctionnent.
overview-backup = La dernière sauvegarde date d’il y a { $duration }.
overview-no-backup = Il n’y a pas encore de sauvegarde.

# Approval of a mass expiry of accounts or clients.
overview-ends-title =
    { $count ->
        [0] Rien n’attend votre accord
        [1] Un compte ou une application va prendre fin
       *[other] { $count } comptes et applications vont prendre fin
    }
overview-ends-text = C’est plus que d’habitude ; rien ne se passe donc sans votre accord. Si cela vous semble anormal, n’acceptez pas et vérifiez d’où viennent les dates de fin.
overview-ends-changed = La liste a changé entre-temps. Merci de la relire.
overview-agree = Y mettre fin
overview-who = De qui
overview-what-comes = Ce qui est prévu
overview-explain = Pourquoi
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
