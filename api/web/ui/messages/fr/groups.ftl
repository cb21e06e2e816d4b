# Group membership requests: the pages for members and for approvers.
groups-none = Vous n’êtes encore dans aucun groupe.
groups-managed = Vous le gérez
groups-until = Jusqu’au
groups-leave = Quitter
groups-leave-title = Quitter { $group } ?
groups-leave-text = Vous perdrez les droits de ses membres. Pour revenir, il faudra le demander à ses responsables.
groups-leave-below =
    { $count ->
        [one] Vous quitterez aussi le sous-groupe dont vous êtes membre.
       *[other] Vous quitterez aussi les { $count } sous-groupes dont vous êtes membre.
    }
groups-leave-submit = Quitter le groupe
groups-left = Vous n’êtes plus dans { $group }.
groups-leave-mandatory = Vous ne pouvez pas quitter { $group } vous-même, car des restrictions s’appliquent à ses membres. Adressez-vous à un responsable du groupe ou à un administrateur.
groups-leave-from-source = Votre appartenance à { $group } provient du service qui gère votre compte. C’est là qu’il faut y mettre fin.
groups-title = Rejoindre un groupe
groups-text = Les groupes donnent accès à des applications et à des données. Leurs responsables approuvent les demandes.
groups-notes = Pourquoi voulez-vous le rejoindre ?
groups-notes-hint = Les responsables liront ce texte.
groups-ask = Envoyer la demande
groups-join-title = Demander à rejoindre { $group }
groups-request = Demander à rejoindre
groups-search = Nom du groupe
groups-found =
    { $count ->
        [one] { $count } groupe
       *[other] { $count } groupes
    }
groups-no-match = Aucun groupe trouvé
groups-previous = Groupes précédents
groups-next = Groupes suivants
groups-badge-member = Membre
groups-badge-requested = Demandé
groups-unknown = Aucun groupe ne porte ce nom.
groups-member = Vous êtes déjà dans ce groupe.
groups-asked = Vous avez déjà demandé à rejoindre ce groupe.
groups-too-many = Trop de vos demandes sont en attente. Retirez-en une, ou réessayez plus tard.
groups-too-early = Ce n’est pas encore possible : les serveurs de l’organisation sont en cours de mise à niveau.
groups-own = Vos demandes
groups-pending = En attente d’approbation
groups-approved = Vous êtes dans le groupe.
groups-rejected = Refusée : { $reason }
groups-revoke = Retirer
groups-done-asked = Les responsables du groupe vont décider.
groups-done-revoked = La demande est retirée.

group-requests-title = Demandes d’adhésion
group-requests-count =
    { $count ->
        [0] Aucune demande n’attend votre décision.
        [one] { $count } demande attend votre décision.
       *[other] { $count } demandes attendent votre décision.
    }
group-requests-found =
    { $count ->
        [0] Aucune demande en attente n’a ces mots dans le nom, l’adresse ou le groupe.
        [one] { $count } demande en attente a ces mots dans le nom, l’adresse ou le groupe.
       *[other] { $count } demandes en attente ont ces mots dans le nom, l’adresse ou le groupe.
    }
group-requests-search = Nom, adresse ou groupe
group-requests-more = Il y en a d’autres. Elles apparaîtront ici à mesure que vous répondez à celles-ci.
group-requests-ends = L’adhésion expire le
group-requests-ends-hint = Le dernier jour dans le groupe. Laissez vide pour une durée illimitée.
group-requests-invalid-date = Ce n’est pas une date. Écrivez-la comme ceci : 2027-01-31.
group-requests-reason-hint = La personne lira ce texte.
group-requests-no-reason = Indiquez le motif : il sera transmis à la personne.
group-requests-approved = { $name } est dans le groupe { $group }.
group-requests-rejected = { $name } : demande refusée pour le groupe { $group }.
group-requests-still = { $name } attend toujours pour le groupe { $group }. Seul un administrateur peut décider, ou la date est passée.
group-requests-gone = Une demande n’existe plus : la personne l’a retirée.

group-ends-title = Adhésions qui prennent bientôt fin
group-ends-count =
    { $count ->
        [0] Aucune adhésion à ce groupe ne prend fin d’ici deux mois.
        [one] { $count } adhésion à ce groupe prend fin d’ici deux mois.
       *[other] { $count } adhésions à ce groupe prennent fin d’ici deux mois.
    }
group-ends-until = Expire le
group-ends-new = Nouvelle date d’expiration
group-ends-extend = Prolonger
group-ends-done = Les adhésions sont prolongées.
group-ends-partly = Seule une partie des adhésions sélectionnées a été prolongée ({ $count }).
group-ends-above = Personne ne peut rester plus longtemps que dans le groupe parent. Il faut d’abord y prolonger l’adhésion.
group-ends-above-day = Personne ne peut rester plus longtemps que dans le groupe parent. Choisissez le { $day } au plus tard, ou faites d’abord y prolonger l’adhésion.
group-ends-not-later = Choisissez un jour postérieur au dernier jour actuel.
group-ends-left = Entre-temps, quelqu’un a quitté le groupe.
